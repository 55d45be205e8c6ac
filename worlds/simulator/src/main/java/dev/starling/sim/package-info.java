/**
 * Provides a deterministic network simulator with virtual time, for testing applications with NATs, packet loss,
 * partitions and churn.
 *
 * <p>Start with {@link dev.starling.sim.SimulatedWorld}, which runs whole peers and the application's blocking
 * handlers. {@link dev.starling.sim.NatKind} selects NATs, {@link dev.starling.sim.LinkModel} configures latency, loss
 * and bandwidth, and a {@link dev.starling.sim.Rule} injects faults into packets. A
 * {@link dev.starling.sim.SimulatedHost} offers the faults of one machine.
 *
 * <pre>{@code
 * try (SimulatedWorld sim = SimulatedWorld.seeded(42).loss(0.01)) {
 *     Peer server = sim.peer(options -> options.listen("/ip4/0.0.0.0/tcp/4001"));
 *     Peer client = sim.nextNat(NatKind.PRC).peer(options -> {});
 *     Connection connection = client.connect(server.addresses(), Duration.ofSeconds(10));
 *
 *     sim.partition(List.of(List.of(server), List.of(client)));
 *     sim.run(Duration.ofSeconds(5)); // virtual time
 *     sim.heal();
 *     System.out.println(connection.ping(Duration.ofSeconds(30)));
 * }
 * }</pre>
 *
 * <p><b>Determinism.</b> All events are in one queue, ordered by time in nanoseconds and then by insertion. All
 * randomness comes from independent streams that are derived from one seed, so an extra draw in one stream does not
 * affect the others. The trace is a running hash of all arrivals, drops, ticks and tasks. The same seed and
 * calls give the same hash in every JVM.
 *
 * <p><b>Network model.</b> A site is a host or a local network with its NATs and its access link. NATs can be nested,
 * and follow RFC 4787 and RFC 5382: mapping, filtering, port allocation, hairpinning, expiry,
 * quotas, address pools and reboots. Links have per-pair latency, jitter, reordering, duplication, independent and
 * bursty loss, an MTU, and uplinks and downlinks with bounded queues. Rules can delay, drop, duplicate, corrupt or
 * reset traffic. A datagram passes the sender's NATs from the inside out, the uplink, the rules, the path, the
 * downlink, and the receiver's NATs from the outside in.
 *
 * <p><b>TCP.</b> Byte streams take the same paths, and {@link dev.starling.sim.TcpModel} describes how they react to
 * latency, loss and bandwidth. A flight of up to 64 KiB is one event. The sender is notified of a loss at the time at
 * which it would have detected it, so no timer runs while nothing is lost.
 *
 * <p><b>Not modelled</b> are ICMP and resets from NATs (they drop silently), IPv6 addresses, IP fragmentation (an
 * oversized datagram is lost), routers between sites (all congestion is at the ends of a path) and CPU time. A
 * WebSocket consists of its opening handshake followed by the unframed stream.
 */
@NullMarked
package dev.starling.sim;

import org.jspecify.annotations.NullMarked;
