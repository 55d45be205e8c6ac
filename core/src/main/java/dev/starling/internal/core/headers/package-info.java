/**
 * HTTP-style header blocks, consisting of a start line, headers and an empty line. Gnutella's handshakes and file
 * transfers both begin with them. HTTP over libp2p and the BitTorrent tracker use the same parser, so the package is in
 * the module {@code core}.
 */
@NullMarked
package dev.starling.internal.core.headers;

import org.jspecify.annotations.NullMarked;
