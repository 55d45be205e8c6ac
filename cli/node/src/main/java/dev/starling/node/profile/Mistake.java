package dev.starling.node.profile;

import java.util.List;

/**
 * A mistake in a file of the profile, and the part of the file that it concerns.
 *
 * @param table the enclosing table, which is empty at the top of the file
 * @param key the key, or an empty string for the table itself
 * @param message the place, the problem and the remedy
 */
public record Mistake(Kind kind, List<String> table, String key, String message) {
    /** How much of the file is unusable. */
    public enum Kind {
        /** Nothing, because a table or a key is only repeated with the same content. */
        REDUNDANT,
        /** One key or table. */
        INVALID,
        /** All of it. Reading it again may succeed. */
        UNREADABLE
    }

    public static Mistake of(Setting setting, String message) {
        return new Mistake(Kind.INVALID, setting.table(), setting.key(), message);
    }

    /** Returns whether this mistake makes a table invalid. */
    public boolean invalidates(List<String> other) {
        return kind == Kind.INVALID && table.equals(other);
    }

    /** Returns whether this mistake makes a setting unusable. */
    public boolean invalidates(Setting setting) {
        return invalidates(setting.table()) && key.equals(setting.key());
    }
}
