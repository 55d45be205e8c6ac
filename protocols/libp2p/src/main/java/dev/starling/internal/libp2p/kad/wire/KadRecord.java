package dev.starling.internal.libp2p.kad.wire;

import dev.starling.core.Bytes;

/**
 * A DHT value and its key.
 *
 * @param received the time at which the responder received the record, in RFC 3339 format, or empty if it is absent. It
 *     is not authenticated
 */
public record KadRecord(Bytes key, Bytes value, String received) {}
