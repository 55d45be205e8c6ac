/**
 * The servers of {@code y-websocket} and of {@code y-webrtc}'s signalling, as state machines.
 *
 * <p>{@link dev.starling.internal.documents.rooms.RoomMachine} synchronizes a {@link dev.starling.document.Document} with browsers, and
 * exchanges their awareness states with the same room on other peers. The caller replicates the document itself.
 * {@link dev.starling.internal.documents.rooms.SignalMachine} forwards the JSON messages with which browsers set up WebRTC connections.
 *
 * <p>In this package, a <i>visitor</i> is a connected browser, a <i>door</i> is the URL of a peer's web server, a
 * <i>word</i> is a presence message between peers, and a <i>glimpse</i> is an ephemeral update such as a cursor
 * position. See docs/protocol/rooms.md.
 */
@NullMarked
package dev.starling.internal.documents.rooms;

import org.jspecify.annotations.NullMarked;
