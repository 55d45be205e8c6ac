package dev.starling.peer;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;

/**
 * A response to {@link PeerGroup#query}. Instances are immutable and thread-safe.
 *
 * @param from the endpoint of the neighbour that delivered the response, which need not be the responder
 * @param payload the content of the response
 */
public record GroupResponse(Endpoint from, Bytes payload) {}
