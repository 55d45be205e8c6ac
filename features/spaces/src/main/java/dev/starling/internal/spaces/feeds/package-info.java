/** The signed chains of commits that a space's devices write (docs/protocol/spaces.md, section 6). */
@NullMarked
package dev.starling.internal.spaces.feeds;

import org.jspecify.annotations.NullMarked;
