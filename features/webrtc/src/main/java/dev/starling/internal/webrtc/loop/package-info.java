/** Runs WebRTC sessions on the UDP sockets of either world. */
@NullMarked
package dev.starling.internal.webrtc.loop;

import org.jspecify.annotations.NullMarked;
