package dev.starling.kad.wire;

import dev.starling.core.Bytes;

/**
 * A value and the key under which it is kept.
 *
 * @param received when it came to whoever tells of it, RFC 3339; empty from who does not say. It proves nothing.
 */
public record KadRecord(Bytes key, Bytes value, String received) {}
