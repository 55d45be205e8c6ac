/** A user's folders and contacts, and the identity that the user's processes share. */
@NullMarked
package dev.starling.node.profile;

import org.jspecify.annotations.NullMarked;
