/**
 * {@code starling gnutella} and {@code starling napster}: sharing, searching and downloading with the original
 * file-sharing protocols.
 */
@NullMarked
package dev.starling.study.sharing;

import org.jspecify.annotations.NullMarked;
