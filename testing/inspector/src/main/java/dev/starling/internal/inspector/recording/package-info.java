/** Derives messages, connections and traces from the peers' events. The lock of {@link dev.starling.internal.inspector.recording.Recorder} guards all state. */
@NullMarked
package dev.starling.internal.inspector.recording;

import org.jspecify.annotations.NullMarked;
