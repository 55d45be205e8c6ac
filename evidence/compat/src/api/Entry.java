import java.util.List;

/**
 * One line of an API listing: {@code KEY | MODIFIERS | DETAIL}, without the empty parts at its end.
 *
 * @param key the kind and the identity, such as {@code type a.B}, {@code method close()V} or {@code case RED}
 * @param modifiers those that affect callers and subclasses
 * @param detail text that must not change: the generic signature, the checked exceptions, the constant value
 */
record Entry(String key, List<String> modifiers, String detail) {
    private static final String SEPARATOR = " | ";

    Entry {
        modifiers = List.copyOf(modifiers);
        detail = detail.strip();
    }

    static Entry of(String key) {
        return new Entry(key, List.of(), "");
    }

    static Entry parse(String line) {
        String[] parts = line.strip().split(" \\| ", 3);
        List<String> modifiers = parts.length < 2 || parts[1].isEmpty() ? List.of() : List.of(parts[1].split(" "));
        return new Entry(parts[0], modifiers, parts.length < 3 ? "" : parts[2]);
    }

    String kind() {
        return key.substring(0, key.indexOf(' '));
    }

    boolean is(String modifier) {
        return modifiers.contains(modifier);
    }

    String line() {
        if (!detail.isEmpty()) {
            return key + SEPARATOR + String.join(" ", modifiers) + SEPARATOR + detail;
        }
        return modifiers.isEmpty() ? key : key + SEPARATOR + String.join(" ", modifiers);
    }
}
