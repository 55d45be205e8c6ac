package dev.starling.internal.nat.portmapping;

import dev.starling.core.Bytes;

/**
 * A mapping to request from the router.
 *
 * @param nonce the value that identifies the mapping in PCP
 * @param externalPort the current or suggested external port
 */
record MappingRequest(PortMapping localPort, Bytes nonce, int externalPort) {}
