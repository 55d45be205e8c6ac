package dev.starling.wormhole.mailbox;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Where two sides leave messages for each other. */
final class Mailbox {
    static final int SIDES_MAX = 2;

    final String id;
    /** The number by which it was found; empty for one that was opened by its id. */
    final String nameplate;
    /** The sides that have been here, and whether they still are. */
    final Map<String, Boolean> sides = new LinkedHashMap<>();
    /** Those that still need the number. */
    final Map<String, Boolean> claims = new LinkedHashMap<>();

    final List<Map<String, @Nullable Object>> messages = new ArrayList<>();
    final Set<Long> listeners = new LinkedHashSet<>();
    long bytes;
    long usedNs;

    Mailbox(String id, String nameplate, long nowNs) {
        this.id = id;
        this.nameplate = nameplate;
        usedNs = nowNs;
    }

    /** Whether there is room for this side, or it is here. */
    boolean admits(String side) {
        return sides.containsKey(side) || sides.size() < SIDES_MAX;
    }

    boolean isClaimed() {
        return claims.containsValue(true);
    }

    boolean isOver() {
        return !sides.containsValue(true) && !isClaimed();
    }
}
