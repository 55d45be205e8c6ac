import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Finds the changes since a release that can stop a program from compiling or linking (JLS, chapter 13). */
final class ApiComparison {
    /** Stands for permitted subtypes that a program cannot name. A switch over their supertype needs a default already. */
    static final String INACCESSIBLE_CASE = "case (inaccessible)";

    private final List<String> breaks = new ArrayList<>();

    private ApiComparison() {}

    /** One line for each incompatible change. */
    static List<String> breaks(List<Section> release, List<Section> today) {
        Map<String, Section> byKey = today.stream()
                .collect(Collectors.toMap(section -> section.header().key(), section -> section));
        ApiComparison comparison = new ApiComparison();
        for (Section before : release) {
            Section now = byKey.get(before.header().key());
            if (now == null) {
                comparison.breaks.add(before.header().key() + ": removed");
            } else {
                comparison.compare(before, now);
            }
        }
        return comparison.breaks;
    }

    private void compare(Section before, Section now) {
        String name = before.header().key();
        boolean hasConstructor = before.entries().keySet().stream().anyMatch(key -> key.startsWith("method <init>"));
        Entry type = before.header();
        boolean extensible = !type.is("sealed")
                && (type.is("interface") || type.is("annotation") || (type.is("class") && !type.is("final") && hasConstructor));

        List<String> mustKeep = new ArrayList<>(List.of("public", "static", "interface", "annotation", "enum", "record", "sealed"));
        List<String> mustNotGain = new ArrayList<>(List.of("static", "interface"));
        if (before.entries().containsKey(INACCESSIBLE_CASE)) {
            mustKeep.remove("sealed");
        }
        if (hasConstructor) {
            mustNotGain.add("abstract");
        }
        if (extensible) {
            mustNotGain.addAll(List.of("final", "sealed", "record", "enum"));
        }
        compare(name, type, now.header(), mustKeep, mustNotGain);

        for (Entry entry : before.entries().values()) {
            Entry counterpart = now.entries().get(entry.key());
            String subject = name + ": " + entry.key();
            if (counterpart != null) {
                compare(subject, entry, counterpart, List.of("public", "static", "varargs"), restrictions(entry, extensible));
            } else if (!entry.key().equals(INACCESSIBLE_CASE)) {
                breaks.add(subject + ": removed");
            }
        }

        boolean exhaustive = (type.is("enum") || type.is("sealed")) && !before.entries().containsKey(INACCESSIBLE_CASE);
        for (Entry entry : now.entries().values()) {
            if (before.entries().containsKey(entry.key())) {
                continue;
            }
            if (extensible && entry.is("abstract")) {
                breaks.add(name + ": " + entry.key() + ": new abstract method");
            } else if (exhaustive && entry.kind().equals("case")) {
                breaks.add(name + ": " + entry.key() + ": new case for exhaustive switches");
            }
        }
    }

    /** The modifiers that a member must not gain. */
    private static List<String> restrictions(Entry member, boolean extensible) {
        if (member.kind().equals("field")) {
            return List.of("static", "final");
        }
        // An override cannot be less accessible than the method that it overrides.
        return extensible && !member.key().startsWith("method <init>")
                ? List.of("static", "final", "abstract", "public")
                : List.of("static");
    }

    private void compare(String subject, Entry before, Entry now, List<String> mustKeep, List<String> mustNotGain) {
        mustKeep.stream()
                .filter(modifier -> before.is(modifier) && !now.is(modifier))
                .forEach(modifier -> breaks.add(subject + ": no longer " + modifier));
        mustNotGain.stream()
                .filter(modifier -> !before.is(modifier) && now.is(modifier))
                .forEach(modifier -> breaks.add(subject + ": now " + modifier));
        if (!before.detail().equals(now.detail())) {
            breaks.add(subject + ": changed from [" + before.detail() + "] to [" + now.detail() + "]");
        }
    }
}
