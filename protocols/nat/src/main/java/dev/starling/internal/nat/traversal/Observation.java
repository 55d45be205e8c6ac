package dev.starling.internal.nat.traversal;

import dev.starling.core.Endpoint;

/**
 * Our external endpoint as reported by a reflector, which is a peer or server that reports the source address of our
 * datagrams.
 *
 * @param reflector the endpoint that was queried
 * @param observed our endpoint as the reflector observed it
 */
public record Observation(Endpoint reflector, Endpoint observed) {}
