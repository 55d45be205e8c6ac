/** Implements the simulated network: its event queue, topology, NATs, sockets and trace hash. */
@NullMarked
package dev.starling.internal.simulator;

import org.jspecify.annotations.NullMarked;
