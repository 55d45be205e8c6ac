/** The path from a protocol to the user's proxy, which only the real world has. This package is not public API. */
@NullMarked
package dev.starling.peer.proxy;

import org.jspecify.annotations.NullMarked;
