/** The libp2p transports {@code /webrtc-direct} and {@code /webrtc}. See docs/protocol/webrtc.md. */
@NullMarked
package dev.starling.internal.webrtc.libp2p;

import org.jspecify.annotations.NullMarked;
