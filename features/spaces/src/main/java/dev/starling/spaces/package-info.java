/**
 * Spaces: shared documents with members, which wait for those who are away (docs/how-to/spaces.md). {@link dev.starling.spaces.Spaces} is
 * the entry point.
 *
 * <pre>{@code
 * Space family = Spaces.on(peer).create("Family", "Ann");
 * String link = family.invite("Bob", Role.WRITER).link();
 * family.document("shopping").edit(document -> document.array("items").push("milk"));
 * }</pre>
 */
@NullMarked
package dev.starling.spaces;

import org.jspecify.annotations.NullMarked;
