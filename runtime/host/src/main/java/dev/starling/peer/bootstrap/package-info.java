/** Lets features and commands explain why a host has not joined its network. This package is not public API. */
@NullMarked
package dev.starling.peer.bootstrap;

import org.jspecify.annotations.NullMarked;
