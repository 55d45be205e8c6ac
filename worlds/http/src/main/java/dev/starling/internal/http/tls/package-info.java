/**
 * TLS for secure WebSockets: the listener's certificate from PEM files, and the dialer's trust store. This layer exists
 * for browsers and proxies. The libp2p secure channel inside it authenticates the peer.
 */
@NullMarked
package dev.starling.internal.http.tls;

import org.jspecify.annotations.NullMarked;
