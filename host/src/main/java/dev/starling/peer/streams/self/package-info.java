/** What a host says of itself, and to whom. */
@NullMarked
package dev.starling.peer.streams.self;

import org.jspecify.annotations.NullMarked;
