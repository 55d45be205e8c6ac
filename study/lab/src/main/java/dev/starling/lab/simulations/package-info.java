/** The table of the simulations that {@code starling simulate} offers, and those of them that need no package of their own. */
@NullMarked
package dev.starling.lab.simulations;

import org.jspecify.annotations.NullMarked;
