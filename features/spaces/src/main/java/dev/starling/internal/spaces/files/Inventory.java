package dev.starling.internal.spaces.files;

import dev.starling.internal.spaces.feeds.Pin;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongPredicate;

/** The files that a device has, and which of them it may erase. It performs no I/O. This class is not thread-safe. */
public final class Inventory {
    /** For this long, a leftover waits for the devices that may have a commit which this replica has lost. */
    public static final int LEFTOVER_DAYS = 30;

    /**
     * A copy to which a commit refers.
     *
     * @param mark no receipt with a lower mark covers that commit
     */
    public record Pinned(Copy copy, long mark) {}

    private static final long UNPINNED = -1;

    private final Map<Pin, Pinned> copies = new HashMap<>();
    /** The files whose pins have left, each with the replica's version that must be durable first, in ascending order. */
    private final Map<Pin, Long> released = new LinkedHashMap<>();
    /** The files that no pin named at the start, each with the day on which that was first seen. */
    private final Map<Pin, Long> leftovers = new LinkedHashMap<>();

    private long bytes;
    private long firstOwnMark = Long.MAX_VALUE;

    public Optional<Copy> find(Pin pin) {
        return Optional.ofNullable(copies.get(pin)).map(Pinned::copy);
    }

    public Optional<Pinned> findPinned(Pin pin) {
        return Optional.ofNullable(copies.get(pin)).filter(held -> held.mark() != UNPINNED);
    }

    public boolean isComplete(Pin pin) {
        return find(pin).filter(Copy::complete).isPresent();
    }

    public boolean isEmpty() {
        return copies.isEmpty();
    }

    /** Returns the space that all copies take once they are complete. */
    public long bytes() {
        return bytes;
    }

    /** Returns the lowest mark that covers a reference to a file which this device has added. */
    public long firstOwnMark() {
        return firstOwnMark;
    }

    /** Adds or replaces a copy. The caller reports its pin afterwards, if there is one. */
    public void put(Copy copy) {
        Pinned before = copies.get(copy.pin());
        copies.put(copy.pin(), new Pinned(copy, before == null ? UNPINNED : before.mark()));
        bytes += before == null ? new Layout(copy.pin()).storedBytes() : 0;
    }

    public void remove(Pin pin) {
        bytes -= copies.remove(pin) == null ? 0 : new Layout(pin).storedBytes();
        released.remove(pin);
        leftovers.remove(pin);
    }

    /** @param mark the replica's present mark */
    public void onPinned(Pin pin, long mark) {
        released.remove(pin);
        leftovers.remove(pin);
        Pinned held = copies.get(pin);
        if (held != null && held.mark() == UNPINNED) {
            copies.put(held.copy().pin(), new Pinned(held.copy(), mark));
            firstOwnMark = held.copy().own() ? Math.min(firstOwnMark, mark) : firstOwnMark;
        }
    }

    /** @param version the replica's present version */
    public void onUnpinned(Pin pin, long version) {
        copies.computeIfPresent(pin, (same, held) -> new Pinned(held.copy(), UNPINNED));
        released.remove(pin);
        if (Layout.isPossible(pin)) {
            released.put(pin, version);
        }
    }

    public void addLeftover(Pin pin, long firstSeenDay) {
        leftovers.put(pin, firstSeenDay);
    }

    /** Keeps a leftover for this run, because the application still has its reference. Returns whether it was one. */
    public boolean claim(Pin pin) {
        return leftovers.remove(pin) != null;
    }

    public boolean hasLeftovers() {
        return !leftovers.isEmpty();
    }

    /**
     * Gives up the leftovers for which no commit can be expected any more. Call it only after an exchange with another replica, if there is one.
     *
     * @param heardFromAll whether this replica has exchanged everything with each other device in this run
     */
    public void releaseLeftovers(boolean heardFromAll, long today, long version) {
        leftovers.entrySet().removeIf(leftover -> {
            boolean due = heardFromAll || today - leftover.getValue() >= LEFTOVER_DAYS;
            if (due) {
                released.put(leftover.getKey(), version);
            }
            return due;
        });
    }

    /** Returns the files that may be erased now. Each stays among them until it is {@linkplain #remove removed} or pinned again. */
    public List<Pin> erasable(LongPredicate isDurable) {
        List<Pin> due = new ArrayList<>();
        for (Map.Entry<Pin, Long> file : released.entrySet()) {
            if (!isDurable.test(file.getValue())) {
                break;
            }
            due.add(file.getKey());
        }
        return due;
    }

    public boolean isErasable(Pin pin, LongPredicate isDurable) {
        Long version = released.get(pin);
        return version != null && isDurable.test(version);
    }
}
