/** Builds the host's own identify information and selects the addresses that each remote peer receives. */
@NullMarked
package dev.starling.internal.host.libp2p.identify;

import org.jspecify.annotations.NullMarked;
