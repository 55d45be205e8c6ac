package dev.starling.internal.transfer.disk;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Gives the entries of one folder local names that are valid and distinct. The result depends only on the order of the calls. */
public final class FolderNames {
    /** The last number that was tried for each local name in use, by {@link NameRules#key}. */
    private final Map<String, Integer> taken = new HashMap<>();

    private final Set<Path> takenRaw = new HashSet<>();

    /** Returns whether a name from {@code RawNames.element}, which cannot collide with a name that is text, is still free. */
    public boolean claimRaw(Path name) {
        return takenRaw.add(name);
    }

    /** Returns the local name for one element of a remote peer's path. */
    public String claim(String element, boolean folder, NameRules rules) {
        String wanted = SafeNames.element(element, rules);
        String key = rules.key(wanted);
        Integer last = taken.putIfAbsent(key, 1);
        if (last == null) {
            return wanted;
        }
        for (int number = last + 1; ; number++) {
            String name = SafeNames.numbered(wanted, folder, number, SafeNames.LENGTH_MAX);
            if (taken.putIfAbsent(rules.key(name), 1) == null) {
                taken.put(key, number);
                return name;
            }
        }
    }
}
