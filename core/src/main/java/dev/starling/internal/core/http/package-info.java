/**
 * The only parser of HTTP/1.x messages (RFC 9112), which opens no socket and knows no world. {@link
 * dev.starling.internal.core.http.HeadReader} takes bytes in any pieces, so state machines and event loops can use it. {@link
 * dev.starling.internal.core.http.Response} and {@link dev.starling.internal.core.http.BodyInput} pull them from an {@link
 * dev.starling.internal.core.http.Input}. Gnutella's handshakes have the same heads. See {@code docs/adr/0036-one-http-engine.md}.
 */
@NullMarked
package dev.starling.internal.core.http;

import org.jspecify.annotations.NullMarked;
