/**
 * Compiles edited files and runs JUnit tests without Maven (ADR 66). {@code evidence/lib/junit.sh} starts both programs, on a copy of
 * Maven's classes in {@code target/tests}.
 */
@NullMarked
package dev.starling.runner;

import org.jspecify.annotations.NullMarked;
