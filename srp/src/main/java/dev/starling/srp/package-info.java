/**
 * The Stream Relay Protocol ("Latica"), version 6 (docs/protocol/srp.md). {@link dev.starling.srp.SrpMachine} is one peer. It
 * gives each input to one of its parts:
 *
 * <pre>
 *   datagram ─► SrpCodec ─► SrpMachine ─┬─ PING, PONG ─► Contacts         who is there: proofs of address
 *                (rates)                │                  Heartbeats       whether they still are
 *                                       │                  Greetings        ids proven by keys, tokens for notes
 *                                       │                  Bootstraps       peers that were named, or are remembered
 *                                       │                  Reflection       what our NAT does
 *                                       │                  Memberships      which peer is in which group
 *                                       ├─ JOIN, INTRO ► JoinHandler      our announcements, and those of others
 *                                       │                  Introductions    bringing two peers together
 *                                       │                  Traversal        getting through to an introduced peer
 *                                       ├─ PUBLISH ────► PublishHandler   verified, cached, passed on
 *                                       │                  Openings         opened and delivered
 *                                       │                  Chains           fragments in their order
 *                                       │                  Multicast        which peers get it next
 *                                       ├─ SYNC ───────► Notes            to whom it goes
 *                                       │                  Comparisons      what one of two caches lacks, by summaries
 *                                       │                  Reconciliations  the same by sketches
 *                                       │                  Handovers        sending it
 *                                       ├─ QUERY ──────► Queries          questions and answers
 *                                       │                  Gaps             asking for packets that others link to
 *                                       └─ STREAM ─────► Streams          messages to one peer
 *   Publish ──────────────────────────────────────────► Publisher        signed, sealed, cut, sent
 *                                                          Holders          which peers have it
 * </pre>
 *
 * What they share is in {@code SrpContext}: the table of peers, the cache, the groups, and the way out. The packages inside this one
 * know nothing of it:
 *
 * <pre>
 *   srp ─┬─► srp.body      the JSON of control packets
 *        ├─► srp.cache ─► srp.summary    what is kept, and hashes of it
 *        ├─► srp.group     ids, marks, encryption and signatures
 *        ├─► srp.peers     who is known, who feeds whom, and whom else to ask
 *        ├─► srp.sketch    differences of caches, and the notes that tell them
 *        ├─► srp.sending   what may leave, in which order, and how fast
 *        └─► nat           what NATs do, for any protocol
 * </pre>
 */
@NullMarked
package dev.starling.srp;

import org.jspecify.annotations.NullMarked;
