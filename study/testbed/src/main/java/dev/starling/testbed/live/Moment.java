package dev.starling.testbed.live;

import java.time.Duration;

/**
 * A command scheduled at a time of a run.
 *
 * @param at the world time at which the command starts
 */
public record Moment(Duration at, Control control) {}
