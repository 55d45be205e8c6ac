/**
 * The web server through which browsers edit shared documents, on the real network only.
 *
 * <p>{@link dev.starling.net.web.RoomServer} serves the rooms of {@link dev.starling.documents.BrowserRooms} to Yjs clients, and a
 * {@link dev.starling.net.web.RoomPage} for each room. See docs/protocol/rooms.md.
 *
 * <pre>{@code
 * RoomPage page = new RoomPage(() -> "", room -> "");
 * try (RoomServer server = RoomServer.open(BrowserRooms.on(peer), RoomServer.Settings.of("127.0.0.1", 0), page)) {
 *     System.out.println("http://127.0.0.1:" + server.port() + "/plan#secret");
 * }
 * }</pre>
 */
@NullMarked
package dev.starling.net.web;

import org.jspecify.annotations.NullMarked;
