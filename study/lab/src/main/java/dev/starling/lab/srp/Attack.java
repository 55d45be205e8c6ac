package dev.starling.lab.srp;

import java.util.Locale;

/**
 * The behaviours of malicious peers. In addition, all of them open as many connections as possible, agree to act as
 * feeders, and forward nothing.
 */
public enum Attack {
    /** No further misbehaviour, but sixteen attackers share each address. */
    SYBILS("Sybils in the peer table, from few addresses"),
    REPLAY("every message replayed once per second"),
    FORGED_IDS("forged content under the id of each new message"),
    SPOOFING("PING, PONG, JOIN and notes from forged addresses"),
    TAKEOVER("impersonation of honest peers' ids"),
    LYING_REFLECTORS("false observed addresses in every reply"),
    JUNK("invalid messages for the subscribers' group");

    private final String what;

    Attack(String what) {
        this.what = what;
    }

    /** Returns a human-readable description. */
    public String what() {
        return what;
    }

    /** Returns the name used in JSON. */
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
