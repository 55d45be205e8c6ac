/**
 * Web servers and clients for applications.
 *
 * <ul>
 *   <li>{@code LocalServer} listens on loopback only. It checks the host, the origin, the token and the sizes of
 *       each request before a {@code Site} sees it ({@code docs/adr/0024-local-page.md}).
 *   <li>{@link dev.starling.net.web.RoomServer} serves rooms to browsers, and {@code MailboxWebServer} is a magic-wormhole
 *       mailbox server. Other machines can reach both. Neither has TLS.
 *   <li>{@code TextClient} is a WebSocket client.
 * </ul>
 *
 * <p>It is for authors of protocols, transports and tools.
 */
@NullMarked
package dev.starling.net.web;

import org.jspecify.annotations.NullMarked;
