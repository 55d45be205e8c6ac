/**
 * The fault tests that span several features, and those of the modules that the JUnit extension depends on. This file activates the Maven
 * profile {@code fault-tests}.
 */
@NullMarked
package dev.starling.simulation;

import org.jspecify.annotations.NullMarked;
