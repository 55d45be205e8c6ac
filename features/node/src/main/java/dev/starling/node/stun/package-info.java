/** Runs a STUN or TURN server on the sockets of a world. This package is not public API. */
@NullMarked
package dev.starling.node.stun;

import org.jspecify.annotations.NullMarked;
