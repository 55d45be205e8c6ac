/** The tables of a simulated NAT. */
@NullMarked
package dev.starling.internal.simulator.nat;

import org.jspecify.annotations.NullMarked;
