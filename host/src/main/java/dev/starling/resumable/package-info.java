/**
 * Streams that survive outages, sleep, new addresses and changes between a relay and a direct path, with no byte lost or repeated.
 * Any stream protocol can use them through {@link dev.starling.resumable.ResumableStreams}.
 *
 * <pre>{@code
 * ResumableStreams streams = ResumableStreams.on(peer);
 * streams.handle("/echo/1.0.0", Duration.ofHours(1), stream -> stream.input().transferTo(stream.output()));
 *
 * Connection connection = peer.connect(peerId, Duration.ofSeconds(30));
 * Stream stream = streams.open(connection, "/echo/1.0.0", Duration.ofHours(1));
 * }</pre>
 *
 * <p>The protocol is described in {@code docs/protocol/resume.md}.
 */
@NullMarked
package dev.starling.resumable;

import org.jspecify.annotations.NullMarked;
