/** A chat in a shared document, with file transfers between its members. This package is not public API. */
@NullMarked
package dev.starling.chat;

import org.jspecify.annotations.NullMarked;
