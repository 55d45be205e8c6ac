package dev.starling.internal.simulator;

/** A carrier-grade NAT that many home networks share, created by {@link Simulator#carrier}. */
public record Carrier(NetworkSite site) {}
