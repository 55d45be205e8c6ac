/** Checks that simulated peers return everything that they take. {@link dev.starling.simulation.accounts.Accounts} explains how. */
@NullMarked
package dev.starling.simulation.accounts;

import org.jspecify.annotations.NullMarked;
