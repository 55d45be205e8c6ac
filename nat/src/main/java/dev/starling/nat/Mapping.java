package dev.starling.nat;

/** Which datagrams from one inner endpoint leave a NAT from the same outer endpoint (RFC 4787, section 4.1). */
public enum Mapping {
    /** All of them: what a reflector sees is where everybody can send to. */
    ENDPOINT_INDEPENDENT,
    /** Those to one address. */
    ADDRESS_DEPENDENT,
    /** Those to one address and port. */
    ADDRESS_AND_PORT_DEPENDENT;

    /** Whether others see another endpoint than a reflector does: a "hard" or "symmetric" NAT. */
    public boolean isHard() {
        return this != ENDPOINT_INDEPENDENT;
    }
}
