/** Implements interfaces of {@code java.util.concurrent} in virtual time, for the handlers of a simulation and its driving thread. */
@NullMarked
package dev.starling.internal.simulator.concurrent;

import org.jspecify.annotations.NullMarked;
