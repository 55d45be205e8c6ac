/**
 * HTTP-style header blocks, consisting of a start line, headers and an empty line. Gnutella's handshakes and file
 * transfers both begin with them.
 */
@NullMarked
package dev.starling.gnutella.head;

import org.jspecify.annotations.NullMarked;
