/**
 * Rooms that browsers enter: what a server of {@code y-websocket} and one of {@code y-webrtc}'s signalling do, without a socket. See
 * docs/protocol/rooms.md.
 *
 * <pre>
 *   browser ── messages ──► {@link dev.starling.rooms.RoomMachine} ◄── words ──► the same room at other peers
 *                             │
 *                             └─ {@link dev.starling.document.Document}, shared with other peers by somebody else
 *
 *   browser ── JSON ──► {@link dev.starling.rooms.SignalMachine} ── JSON ──► browsers that want to meet it over WebRTC
 * </pre>
 */
@NullMarked
package dev.starling.rooms;

import org.jspecify.annotations.NullMarked;
