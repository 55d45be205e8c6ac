/** The acts of a space, and the member list that follows from them (docs/protocol/spaces.md, sections 1 to 4). */
@NullMarked
package dev.starling.internal.spaces.acts;

import org.jspecify.annotations.NullMarked;
