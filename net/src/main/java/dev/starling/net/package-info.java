/**
 * The real world: UDP and TCP sockets, the system's clocks, threads, and the folder in which a peer's state outlives its process.
 *
 * <pre>
 *   RealWorld ──── peer(identity, options) ────► Peer            what the application holds
 *      │                                           │ commands, subscriptions
 *      │ one for each peer                         ▼
 *      ├─ RealPeerDriver ◄────────────────── peer.host.PeerHost ──► PeerStore = store.FolderStore
 *      │     │        │                            │ owns                  │ a thread of its own
 *      │     │        └─ Handlers: virtual threads │                       ▼
 *      │     ▼                                     ▼                  StateFolder
 *      │  udp.DatagramLoop ── one thread ──► each Machine (SRP …)     identity, peers, packets/
 *      │     │
 *      ├─ tcp.IoLoops ── a few threads, when needed ──► RealLinks, one for each peer that has byte streams: tcp, quic
 *      │     │
 *      └─────┴─ Waits: who waits for a result of the loop
 * </pre>
 *
 * Threads: a platform thread for each machine of datagrams (its loop), one more for a peer that has a store, a virtual one for each
 * handler; for a world up to eight more that move byte streams. A machine is touched by its loop only. Everything that
 * waits in between is bounded, and what is dropped is counted in {@code Peer.status().counters()} under {@code net.…}.
 *
 * <p>The internal packages are {@code udp} (datagrams and their loops), {@code tcp} and {@code quic} (byte streams), {@code loop} (their
 * event loops), {@code socket} (bind errors), {@code http}, {@code websocket}, {@code tls} (web certificates), {@code discovery} (DNS and
 * multicast DNS) and {@code store} (persistent state). {@code web} and {@code files} are exported.
 */
@NullMarked
package dev.starling.net;

import org.jspecify.annotations.NullMarked;
