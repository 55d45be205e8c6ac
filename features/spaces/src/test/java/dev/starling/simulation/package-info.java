/** The fault tests of spaces. This file activates the Maven profile {@code fault-tests}. */
@NullMarked
package dev.starling.simulation;

import org.jspecify.annotations.NullMarked;
