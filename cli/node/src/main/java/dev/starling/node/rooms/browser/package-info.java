/** Serves a room to browsers by WebRTC: to the exported page, and to y-webrtc clients. */
@NullMarked
package dev.starling.node.rooms.browser;

import org.jspecify.annotations.NullMarked;
