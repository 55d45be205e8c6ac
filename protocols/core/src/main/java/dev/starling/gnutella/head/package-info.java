/**
 * HTTP-style header blocks, consisting of a start line, headers and an empty line. Gnutella's handshakes and file
 * transfers both begin with them. HTTP over libp2p and the BitTorrent tracker use the same parser, so the package is in
 * the module {@code core}.
 *
 * <p><b>Low-level API.</b> It stays compatible, but applications rarely need it.
 */
@NullMarked
package dev.starling.gnutella.head;

import org.jspecify.annotations.NullMarked;
