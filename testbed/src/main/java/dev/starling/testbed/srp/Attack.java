package dev.starling.testbed.srp;

import java.util.Locale;

/** What hostile peers do. All of them also take as many connections as they can get, agree to feed, and pass nothing on. */
public enum Attack {
    /** Nothing more; sixteen of them share each address. */
    SYBILS("Sybils in the peer table, from few addresses"),
    REPLAY("every message sent again, once a second"),
    FORGED_IDS("junk under the id of each new message"),
    SPOOFING("PING, PONG, JOIN and notes from forged addresses"),
    TAKEOVER("the ids of honest peers claimed"),
    LYING_REFLECTORS("false addresses told to whoever asks"),
    JUNK("junk for the subscribers' group");

    private final String what;

    Attack(String what) {
        this.what = what;
    }

    /** For people. */
    public String what() {
        return what;
    }

    /** In JSON. */
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
