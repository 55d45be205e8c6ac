/** Reads lines of text in the encodings that shells and editors write. This package is not public API. */
@NullMarked
package dev.starling.node.input;

import org.jspecify.annotations.NullMarked;
