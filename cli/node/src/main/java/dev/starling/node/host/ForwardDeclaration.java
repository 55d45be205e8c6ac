package dev.starling.node.host;

import dev.starling.net.tunnel.TunnelAddress;

/**
 * A local address that leads to another peer's service.
 *
 * @param table the name of the declaration, for messages
 * @param peer a contact's name, which is looked up again when the contacts change, or a ticket, a peer id or a multiaddr
 */
public record ForwardDeclaration(String table, String peer, String service, TunnelAddress local) {}
