/** The keys of a space, and the names that they encrypt (docs/protocol/spaces.md, section 5). */
@NullMarked
package dev.starling.internal.spaces.keys;

import org.jspecify.annotations.NullMarked;
