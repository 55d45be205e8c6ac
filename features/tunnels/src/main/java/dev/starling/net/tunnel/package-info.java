/**
 * Port forwarding between peers, for TCP ports, UDP ports and Unix sockets.
 *
 * <p>{@link dev.starling.net.tunnel.Tunnels} makes a local server available to other peers under a name, and makes such
 * a service available at a local port. Programs that know nothing of Starling can then talk through NATs.
 *
 * <pre>{@code
 * Ticket friend = Ticket.of(peer);
 * Tunnels tunnels = Tunnels.on(peer);
 * tunnels.expose("ssh", TunnelAddress.parse("127.0.0.1:22"), friend.peerId()::equals);
 * Forwarding web = tunnels.forward(friend, "web", TunnelAddress.parse("127.0.0.1:0"));
 * System.out.println("http://" + web.localAddress());
 * }</pre>
 *
 * <p>The protocol is described in {@code docs/protocol/tunnels.md}.
 */
@NullMarked
package dev.starling.net.tunnel;

import org.jspecify.annotations.NullMarked;
