package dev.starling.internal.spaces.files;

import dev.starling.core.Env;
import dev.starling.internal.core.retry.Backoff;
import dev.starling.internal.core.util.Nanos;
import dev.starling.internal.spaces.feeds.Pin;
import dev.starling.internal.spaces.files.Inventory.Pinned;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;

/**
 * What this device owes one neighbour that holds all files, during one session. It first asks which files the neighbour lacks, and then offers
 * those and each new one. It performs no I/O and reads no clock. This class is not thread-safe.
 */
public final class Supply {
    public static final int OFFERS_MAX = 8;

    private static final Backoff RETRY = Backoff.exponential(Nanos.SECOND, 300 * Nanos.SECOND);

    /** The response to an offer. The order is that of the numbers on the wire. */
    public enum Answer {
        /** The complete file is durable. */
        HELD,
        /** The file exceeds the quota. The neighbour asks for offers when it has freed space. */
        NO_ROOM,
        DISK_FAILED,
        /** The transfer has stalled, or the neighbour has no commit that refers to the file. */
        FAILED,
        /** The neighbour fetches files only on demand. */
        UNWANTED
    }

    private final long startMark;
    private boolean listing;
    private boolean listed;

    /** The files to offer, each with the mark that the neighbour must confirm first, because it takes only files whose pins it has. */
    private final SequencedMap<Pin, Long> queue = new LinkedHashMap<>();

    private final Set<Pin> offered = new LinkedHashSet<>();
    private final Set<Pin> failed = new LinkedHashSet<>();

    /** The files that this device has added and the neighbour lacks. */
    private final Map<Pin, Pinned> owed = new HashMap<>();

    private final NavigableSet<Pinned> owedByMark = new TreeSet<>(Comparator.comparingLong(Pinned::mark)
            .thenComparing(file -> file.copy().pin()));

    private int failures;
    private long retryNs = Env.NEVER;

    /** @param startMark the replica's present mark; the neighbour's list is complete only once it has confirmed that */
    public Supply(long startMark) {
        this.startMark = startMark;
    }

    /** Returns whether the caller must now ask for the list, and report the result. */
    public boolean takeListing(long confirmedMark, long nowNs) {
        retryIfDue(nowNs);
        boolean due = !listed && !listing && retryNs == Env.NEVER && confirmedMark >= startMark;
        listing |= due;
        return due;
    }

    /** @param lacking this device's copies of the files in the neighbour's list */
    public void onListed(Collection<Pinned> lacking) {
        listing = false;
        listed = true;
        lacking.forEach(file -> add(file, startMark));
    }

    public void onListingFailed(long nowNs) {
        listing = false;
        retryLater(nowNs);
    }

    /** Notes a file that the neighbour may lack. */
    public void add(Pinned file, long mark) {
        Pin pin = file.copy().pin();
        if (file.copy().own() && owed.putIfAbsent(pin, file) == null) {
            owedByMark.add(file);
        }
        if (file.copy().complete() && !offered.contains(pin)) {
            queue.putIfAbsent(pin, mark);
        }
    }

    /** Stops offering a file until it is {@linkplain #add added} again. It is still owed. */
    public void withhold(Pin pin) {
        queue.remove(pin);
        offered.remove(pin);
        failed.remove(pin);
    }

    /** Forgets a file, because the neighbour has it or its pin has left. */
    public void remove(Pin pin) {
        withhold(pin);
        Pinned file = owed.remove(pin);
        if (file != null) {
            owedByMark.remove(file);
        }
    }

    /** Returns the files that the caller must now offer. It reports each answer. */
    public List<Pin> takeOffers(long confirmedMark, long nowNs) {
        retryIfDue(nowNs);
        List<Pin> due = new ArrayList<>();
        while (listed
                && offered.size() < OFFERS_MAX
                && !queue.isEmpty()
                && queue.firstEntry().getValue() <= confirmedMark) {
            Pin pin = queue.pollFirstEntry().getKey();
            if (offered.add(pin)) {
                due.add(pin);
            }
        }
        return due;
    }

    public void onAnswer(Pin pin, Answer answer, long nowNs) {
        if (!offered.remove(pin)) {
            return;
        }
        if (answer == Answer.HELD) {
            remove(pin);
            failures = failed.isEmpty() ? 0 : failures;
        } else if (answer != Answer.NO_ROOM) {
            failed.add(pin);
            retryLater(nowNs);
        }
    }

    private void retryLater(long nowNs) {
        if (retryNs == Env.NEVER) {
            retryNs = nowNs + RETRY.delayNs(++failures);
        }
    }

    private void retryIfDue(long nowNs) {
        if (nowNs >= retryNs) {
            retryNs = Env.NEVER;
            failed.forEach(pin -> queue.putIfAbsent(pin, startMark));
            failed.clear();
        }
    }

    public long deadlineNs() {
        return retryNs;
    }

    public boolean isListed() {
        return listed;
    }

    /** Returns whether the neighbour may get further files without a change on its side. */
    public boolean isBusy() {
        return !listed || !queue.isEmpty() || !offered.isEmpty() || !failed.isEmpty();
    }

    /** Returns whether this device has added a file, and the neighbour lacks it. */
    public boolean owes(Pin pin) {
        return owed.containsKey(pin);
    }

    /** Returns the number of files that this device has added and the neighbour lacks. */
    public int owedCount() {
        return owed.size();
    }

    /** Returns the highest mark for whose references the neighbour has all files that this device has added. */
    public long heldMark() {
        if (!listed) {
            return 0;
        }
        return owedByMark.isEmpty() ? Long.MAX_VALUE : owedByMark.first().mark() - 1;
    }
}
