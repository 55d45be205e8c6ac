/**
 * Lets protocols dial through the user's proxy, which exists only in the real world. This package is not public API.
 */
@NullMarked
package dev.starling.peer.proxy;

import org.jspecify.annotations.NullMarked;
