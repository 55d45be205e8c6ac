package dev.starling.path;

import dev.starling.core.IpAddress;

/**
 * Where a host is and what stands before it, as a search for a way has found it.
 *
 * @param nat for people, such as "a symmetric NAT with random ports"
 */
public record Side(IpAddress at, String nat) {
    /** For people. */
    public String text() {
        return "at " + at + " behind " + nat;
    }
}
