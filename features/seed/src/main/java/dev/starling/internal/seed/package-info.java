/** The hook of the seed command, which applications do not need. */
@NullMarked
package dev.starling.internal.seed;

import org.jspecify.annotations.NullMarked;
