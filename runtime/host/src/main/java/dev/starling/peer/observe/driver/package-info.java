/** Carries a peer's observers to the parts of its host, together with the world's driver. */
@NullMarked
package dev.starling.peer.observe.driver;

import org.jspecify.annotations.NullMarked;
