/** Serves the rendezvous protocol on a peer. */
@NullMarked
package dev.starling.internal.host.rendezvous;

import org.jspecify.annotations.NullMarked;
