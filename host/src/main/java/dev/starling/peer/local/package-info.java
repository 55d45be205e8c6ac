/** Multicast DNS on the datagrams of a world: what both worlds do alike. Not exported to applications. */
@NullMarked
package dev.starling.peer.local;

import org.jspecify.annotations.NullMarked;
