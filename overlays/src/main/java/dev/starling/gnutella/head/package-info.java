/**
 * HTTP-style header blocks, consisting of a start line, headers and an empty line. Gnutella's handshakes and file
 * transfers both begin with them.
 *
 * <p><b>Low-level API.</b> It stays compatible, but applications rarely need it.
 */
@NullMarked
package dev.starling.gnutella.head;

import org.jspecify.annotations.NullMarked;
