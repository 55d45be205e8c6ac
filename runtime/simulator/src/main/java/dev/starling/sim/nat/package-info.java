/** The tables of a simulated NAT. */
@NullMarked
package dev.starling.sim.nat;

import org.jspecify.annotations.NullMarked;
