package dev.starling.bittorrent.swarm;

import java.util.HashMap;
import java.util.Map;

/** Who has given wrong pieces, by his address: whoever has done so twice is not talked to any more. */
final class Blame {
    private static final int WRONG_MAX = 2;

    private final Map<String, Integer> wrong = new HashMap<>();

    /** On this machine many peers have one address, and web servers are known by no address at all. */
    private static String key(Partner partner) {
        return partner.at.ip().isLoopback() || partner.at.ip().isAny()
                ? partner.theirs.peerId().hex()
                : partner.at.ip().toString();
    }

    void wrong(Partner partner) {
        wrong.merge(key(partner), 1, Integer::sum);
    }

    boolean isBanned(Partner partner) {
        return wrong.getOrDefault(key(partner), 0) >= WRONG_MAX;
    }
}
