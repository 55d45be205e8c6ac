/**
 * An interactive testbed. {@link dev.starling.testbed.live.Control} defines its commands, with one text form for the
 * terminal, the web UI, scenarios and recordings. {@link dev.starling.testbed.live.LiveTestbed} drives it in either
 * world, and {@link dev.starling.testbed.live.Overview} is the status that readers see.
 */
@NullMarked
package dev.starling.testbed.live;

import org.jspecify.annotations.NullMarked;
