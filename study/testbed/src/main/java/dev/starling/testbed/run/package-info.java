/**
 * The testbed's engine, which is the same for all protocols and both worlds.
 *
 * <pre>
 *   Scenario ── a Setup, steps and a goal: the default test, a file, a lesson or a recording
 *      │
 *     Run ───── takes commands, advances time with Pace, and records each command
 *      ├─ Script    begins the scenario's steps, and has its captions and checks
 *      └─ Network   the peers of one Protocol, which execute the commands and emit Observations
 * </pre>
 *
 * <p>A protocol implements {@link dev.starling.testbed.run.Protocol} and {@link dev.starling.testbed.run.Network}. The
 * terminal, the page, scenario files and recordings then work with it.
 */
@NullMarked
package dev.starling.testbed.run;

import org.jspecify.annotations.NullMarked;
