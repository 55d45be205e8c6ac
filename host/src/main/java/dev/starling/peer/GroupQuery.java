package dev.starling.peer;

import dev.starling.core.Bytes;

/**
 * A query that another peer has sent with {@link PeerGroup#query}. Instances are immutable and thread-safe.
 *
 * @param queryId the id by which responses are routed back
 * @param json the query, a JSON object in ASCII
 */
public record GroupQuery(Bytes queryId, Bytes json) {}
