package dev.starling.overlay.epidemic;

import dev.starling.core.Bytes;

/**
 * An application message to be broadcast to all peers.
 *
 * @param id the unique id, either random or a hash of the content
 * @param payload the application's data
 */
public record Item(long id, Bytes payload) {}
