/** Simulated networks that run membership protocols, and metrics of the graph that the peers' views form. */
@NullMarked
package dev.starling.lab.membership;

import org.jspecify.annotations.NullMarked;
