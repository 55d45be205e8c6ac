/** The invariants and the coverage conditions of a run. */
@NullMarked
package dev.starling.internal.junit.checks;

import org.jspecify.annotations.NullMarked;
