/** Tests of the whole stack under random fault schedules. {@code evidence/checks/simulation/run} runs them for many seeds. */
@NullMarked
package dev.starling.simulation;

import org.jspecify.annotations.NullMarked;
