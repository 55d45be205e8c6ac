package dev.starling.internal.spaces.feeds;

import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The files to which a replica's commits refer, whether those are valid or withdrawn. Only a compaction removes any. */
public final class Pins {
    private Set<Pin> all = new LinkedHashSet<>();
    private Set<Pin> changed = new LinkedHashSet<>();

    Pins() {}

    public boolean contains(Pin pin) {
        return all.contains(pin);
    }

    /** Returns a view that is valid until the replica changes. */
    public Set<Pin> all() {
        return Collections.unmodifiableSet(all);
    }

    /** Returns the pins that have been added or removed since the last call. */
    public List<Pin> takeChanged() {
        if (changed.isEmpty()) {
            return List.of();
        }
        List<Pin> taken = List.copyOf(changed);
        changed = new LinkedHashSet<>();
        return taken;
    }

    void add(Pin pin) {
        if (all.add(pin)) {
            changed.add(pin);
        }
    }

    /** Removes all pins but these, which must be among the present ones. */
    void retain(Set<Pin> remaining) {
        all.stream().filter(pin -> !remaining.contains(pin)).forEach(changed::add);
        all = remaining;
    }
}
