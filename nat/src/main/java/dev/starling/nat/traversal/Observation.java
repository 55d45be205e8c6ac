package dev.starling.nat.traversal;

import dev.starling.core.Endpoint;

/**
 * What a reflector has answered, that is, a peer or server that tells us where our datagrams come from.
 *
 * @param reflector where it was asked
 * @param seen our endpoint as it saw it
 */
public record Observation(Endpoint reflector, Endpoint seen) {}
