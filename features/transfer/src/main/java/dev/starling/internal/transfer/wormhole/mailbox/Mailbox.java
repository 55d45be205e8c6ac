package dev.starling.internal.transfer.wormhole.mailbox;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The server's state for one mailbox, in which two sides leave messages for each other. */
final class Mailbox {
    static final int SIDES_MAX = 2;

    final String id;
    /** The nameplate, or an empty string if the mailbox was opened by its id. */
    final String nameplate;
    /** The sides that have used the mailbox, and whether each still has it open. */
    final Map<String, Boolean> sides = new LinkedHashMap<>();
    /** The sides that have claimed the nameplate, and whether each still holds its claim. */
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

    /** Returns whether this side is already a member, or the mailbox has a free slot. */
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
