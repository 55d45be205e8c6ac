/** Serves a room to browsers by WebRTC: to the exported page, and to y-webrtc clients. This package is not public API. */
@NullMarked
package dev.starling.chat.browser;

import org.jspecify.annotations.NullMarked;
