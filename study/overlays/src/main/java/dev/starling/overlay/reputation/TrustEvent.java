package dev.starling.overlay.reputation;

/** The event that reports a peer's global trust value after an EigenTrust round. */
public record TrustEvent(int round, double trust) {}
