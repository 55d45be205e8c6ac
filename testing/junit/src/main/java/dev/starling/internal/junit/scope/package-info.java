/** Finds the run, the node and the source location of a call to the JDK, and collects the calls that escape from the simulation. */
@NullMarked
package dev.starling.internal.junit.scope;

import org.jspecify.annotations.NullMarked;
