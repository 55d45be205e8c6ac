package dev.starling.nat;

/** What the NATs in front of a peer do, taken together. A peer without one has the first value of each. */
public record NatBehavior(Mapping mapping, Filtering filtering) {}
