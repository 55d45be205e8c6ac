/** A chat in a shared document, with file transfers between its members. */
@NullMarked
package dev.starling.node.rooms;

import org.jspecify.annotations.NullMarked;
