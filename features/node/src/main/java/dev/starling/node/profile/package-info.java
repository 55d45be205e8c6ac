/** A user's folders and contacts, and the identity that the user's processes share. This package is not public API. */
@NullMarked
package dev.starling.node.profile;

import org.jspecify.annotations.NullMarked;
