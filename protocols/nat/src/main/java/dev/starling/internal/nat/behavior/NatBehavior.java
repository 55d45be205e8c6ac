package dev.starling.internal.nat.behavior;

/**
 * The combined behaviour of the NATs in front of a peer. A peer without a NAT is endpoint-independent in both respects.
 */
public record NatBehavior(Mapping mapping, Filtering filtering) {}
