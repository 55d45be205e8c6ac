/**
 * Invariant checkers. A checker receives each observation of a testbed and reports at the end whether its invariant
 * held. {@link dev.starling.testbed.check.Checks} creates checkers by name.
 */
@NullMarked
package dev.starling.testbed.check;

import org.jspecify.annotations.NullMarked;
