package dev.starling.testbed.web;

/**
 * The description of a run for the header of the web UI.
 *
 * @param command the command line that starts the run
 */
public record RunInfo(String world, long seed, int peers, String topology, String transport, String command) {}
