/** Carries frames between numbered peers over libp2p streams that are opened on demand. */
@NullMarked
package dev.starling.overlay.live.frames;

import org.jspecify.annotations.NullMarked;
