/**
 * The servers of {@code y-websocket} and of {@code y-webrtc}'s signalling, as state machines.
 *
 * <p>{@link dev.starling.internal.documents.rooms.RoomMachine} synchronizes a {@link dev.starling.document.Document} with browsers, and
 * exchanges their awareness states with the same room on other peers. The caller replicates the document itself.
 * {@link dev.starling.internal.documents.rooms.SignalMachine} forwards the JSON messages with which browsers set up WebRTC connections.
 *
 * <p>A <i>visitor</i> is a connected browser, and an <i>ephemeral update</i> is a short-lived value such as a cursor position. See
 * docs/protocol/rooms.md.
 */
@NullMarked
package dev.starling.internal.documents.rooms;

import org.jspecify.annotations.NullMarked;
