/** Derives messages, connections and traces from the peers' events. The lock of {@link dev.starling.inspector.recording.Recorder} guards all state. */
@NullMarked
package dev.starling.inspector.recording;

import org.jspecify.annotations.NullMarked;
