/**
 * {@code starling simulate}, which measures protocols in the simulator, and {@code starling lab}, which tests claims
 * about them.
 */
@NullMarked
package dev.starling.study.simulate;

import org.jspecify.annotations.NullMarked;
