/**
 * HTTP/1.1 over libp2p streams (libp2p specs, {@code http}), in the real and the simulated world.
 *
 * <p>Start with {@link dev.starling.http.PeerHttpServer} and {@link dev.starling.http.PeerHttpClient}. Each request uses a
 * stream of its own, and both sides know each other's peer id. There is no HTTP over plain TCP, no WebSocket upgrade and
 * no {@code libp2p-PeerID} authentication scheme. See docs/protocol/http.md.
 *
 * <pre>{@code
 * PeerHttpServer.start(peer, caller -> true)
 *         .route("/hello", exchange -> exchange.respond(200, "Hello, " + exchange.caller()));
 *
 * try (PeerHttpResponse response = PeerHttpClient.on(peer).send(PeerHttpRequest.to(peerId, "/hello"))) {
 *     System.out.println(response.status() + " " + response.text());
 * }
 * }</pre>
 */
@NullMarked
package dev.starling.http;

import org.jspecify.annotations.NullMarked;
