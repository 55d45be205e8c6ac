/**
 * The Stream Relay Protocol (SRP, "Latica"), version 6. Section numbers (§) in this module refer to
 * docs/protocol/srp.md, which also defines the marks M (a compatible peer must), S (a better peer should) and Q (a
 * quirk of the reference implementation).
 *
 * <p>A <em>cluster</em> is an application, and a <em>group</em> (subcluster) is a set of its peers that share a key. An
 * <em>indexed peer</em> is a publicly reachable bootstrap node without a cluster. A <em>reference peer</em> runs the
 * reference implementation, and a <em>Starling peer</em> also supports the extensions of this one. A <em>tick</em> is
 * one keep-alive period, 30 s by default.
 *
 * <p>{@link dev.starling.internal.srp.SrpMachine} is the state machine of one peer. It dispatches each input to one of its
 * components:
 *
 * <pre>
 *   datagram ─► SrpCodec ─► SrpMachine ─┬─ PING, PONG ─► PingHandler           connections and address validation
 *                (rate limits)          │                Heartbeats            failure detection
 *                                       │                PingExtensionHandler  identity proofs, tokens for notes
 *                                       │                BootstrapDialer       configured and remembered peers
 *                                       │                NatTypeDetector       the local NAT type and public endpoint
 *                                       │                GroupMembership       the groups of other peers
 *                                       ├─ JOIN, INTRO ► JoinHandler           remote announcements and introductions
 *                                       │                GroupAnnouncer        local announcements
 *                                       │                MemberSearch          requests for groups without a member
 *                                       │                Introducer            introduces two peers to each other
 *                                       │                NatTraversal          connects to an introduced peer
 *                                       ├─ PUBLISH ────► PublishHandler        verifies, caches and relays
 *                                       │                DeliveryQueue         decrypts and delivers
 *                                       │                FragmentChains        verifies fragments in order
 *                                       │                Multicast             selects the next hops
 *                                       ├─ SYNC ───────► CacheSynchronizer     anti-entropy by summaries
 *                                       │                SketchReconciler      anti-entropy by sketches
 *                                       │                SyncPushQueue         sends the missing packets
 *                                       │                GroupListExchange     the lists of peers with many groups
 *                                       ├─ QUERY ──────► QueryHandler          queries and responses
 *                                       │                GapRepair             requests missing linked packets
 *                                       └─ STREAM ─────► StreamPacketHandler   messages to one peer
 *   Publish ───────────────────────────────────────────► Publisher             signs, encrypts, fragments and sends
 *                                                        ReplicationTracker    counts the peers that hold a message
 * </pre>
 *
 * <p>{@code SrpContext} holds the shared state: the peer table, the cache, the joined groups and the send path. The subpackages do not depend on it:
 *
 * <pre>
 *   srp ─┬─► srp.body      the JSON bodies of control packets
 *        ├─► srp.cache ─► srp.summary    the packet cache and its hashes
 *        ├─► srp.group     group ids, Bloom filters, lists, encryption and signatures
 *        ├─► srp.peers     the peer table, feeder selection and the address book
 *        ├─► srp.sketch    set reconciliation and its messages
 *        ├─► srp.sending   rate limits, priorities and congestion control
 *        ├─► srp.timing    the times that depend on each other, and their relations
 *        └─► nat           NAT behaviour, independent of the protocol
 * </pre>
 */
@NullMarked
package dev.starling.internal.srp;

import org.jspecify.annotations.NullMarked;
