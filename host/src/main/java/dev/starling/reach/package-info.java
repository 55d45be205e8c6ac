/**
 * Provides NAT traversal for libp2p: address observation, AutoNAT, circuit relay v2, hole punching (DCUtR), UDP
 * traversal of symmetric NATs, port mapping and recovery from path failures.
 *
 * <p>Both worlds add the client protocols to every peer, so a peer behind a NAT needs only a bootstrap peer that is a
 * relay. Peers first connect through the relay, and then switch to a direct connection if their NATs permit it.
 * Applications use these types:
 *
 * <ul>
 *   <li>{@link dev.starling.reach.RelayService} turns a public peer into a relay.
 *   <li>{@link dev.starling.reach.Connectivity} reports how a connection was established, and why it is still relayed.
 *       It also reports what a peer knows about its NAT and its public addresses.
 * </ul>
 *
 * <p>Port mapping is enabled with {@link dev.starling.peer.PeerOptions#mapPorts(boolean)}. In this example,
 * {@code address} is the address of a relay:
 *
 * <pre>{@code
 * Peer client = world.peer(options -> options.bootstrap(address.toString()));
 * Connection connection = client.connect(peerId, Duration.ofSeconds(30));
 * System.out.println("connected: " + dev.starling.reach.Connectivity.pathKind(client, connection).code());
 * Connectivity.describeNat(client).ifPresent(System.out::println);
 * }</pre>
 */
@NullMarked
package dev.starling.reach;

import org.jspecify.annotations.NullMarked;
