/** The parts of a test's output that need no knowledge of its nodes and faults. */
@NullMarked
package dev.starling.internal.junit.report;

import org.jspecify.annotations.NullMarked;
