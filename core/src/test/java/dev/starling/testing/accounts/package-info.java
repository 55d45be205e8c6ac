/** Checks that simulated peers return everything that they take. {@link dev.starling.testing.accounts.Accounts} explains how. */
@NullMarked
package dev.starling.testing.accounts;

import org.jspecify.annotations.NullMarked;
