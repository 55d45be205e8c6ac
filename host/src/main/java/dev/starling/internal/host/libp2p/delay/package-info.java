/** Adds an artificial path delay to the links of a host. */
@NullMarked
package dev.starling.internal.host.libp2p.delay;

import org.jspecify.annotations.NullMarked;
