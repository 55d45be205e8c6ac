/**
 * Session descriptions (RFC 8866) for one data channel section (RFC 8841, RFC 8839). Audio and video sections are
 * rejected in the answer. See docs/protocol/webrtc.md.
 */
@NullMarked
package dev.starling.internal.webrtc.sdp;

import org.jspecify.annotations.NullMarked;
