package dev.starling.overlay.swarming;

/** The command that starts a swarm peer once its neighbours are linked. */
public record SwarmingCommand() {}
