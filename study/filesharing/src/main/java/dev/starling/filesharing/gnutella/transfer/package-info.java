/**
 * The transfer of a file that a search has found, by HTTP directly between the two servents.
 *
 * <pre>
 * GET /get/INDEX/NAME HTTP/1.1        ───►   200, 206 with Content-Range, 404, 416, or 503 with Retry-After
 * Range: bytes=FROM-                  ◄───   the bytes; with keep-alive the next request may follow
 * </pre>
 */
@NullMarked
package dev.starling.filesharing.gnutella.transfer;

import org.jspecify.annotations.NullMarked;
