package dev.starling.internal.nat.holepunch;

import dev.starling.core.IpAddress;

/**
 * A host's observed address and NAT type, as determined by a traversal attempt.
 *
 * @param nat a human-readable description, such as "a symmetric NAT with random ports"
 */
public record NatDescription(IpAddress at, String nat) {
    /** Returns a human-readable description. */
    public String text() {
        return "at " + at + " behind " + nat;
    }
}
