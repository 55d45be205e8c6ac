/** Reads lines of text in the encodings that shells and editors write. */
@NullMarked
package dev.starling.internal.store.lines;

import org.jspecify.annotations.NullMarked;
