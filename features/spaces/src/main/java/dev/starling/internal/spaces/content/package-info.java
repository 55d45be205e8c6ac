/** The plain text of a space's commits and signals (docs/protocol/spaces.md, section 6). */
@NullMarked
package dev.starling.internal.spaces.content;

import org.jspecify.annotations.NullMarked;
