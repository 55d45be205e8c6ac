/**
 * Streams that survive outages, sleep, new addresses and changes between a relay and a direct path, with no byte lost or repeated.
 * Any stream protocol can use them through {@link dev.starling.resumable.ResumableStreams}.
 *
 * <p>The protocol is described in {@code docs/protocol/resume.md}.
 *
 * <p><b>Application API.</b>
 */
@NullMarked
package dev.starling.resumable;

import org.jspecify.annotations.NullMarked;
