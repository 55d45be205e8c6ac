package dev.starling.resumable;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;

/**
 * The identity of a stream within one host.
 *
 * @param opener whether the local peer has opened the stream
 */
record StreamKey(PeerId remote, Bytes id, boolean opener) {}
