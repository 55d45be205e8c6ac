/** The membership of a fleet, which is a set of machines with one owner ({@code docs/protocol/fleet.md}). It uses no clock and no I/O. */
@NullMarked
package dev.starling.node.fleet;

import org.jspecify.annotations.NullMarked;
