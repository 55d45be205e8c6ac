package dev.starling.filesharing.napster;

import java.util.ArrayList;
import java.util.List;

/** A parser for the fields of a message: space-separated words, and double-quoted strings that may contain spaces. */
final class MessageFields {
    private final List<String> all = new ArrayList<>();
    private int next;

    private MessageFields() {}

    /**
     * Splits a text into fields.
     *
     * @throws IllegalArgumentException if a quote is unterminated or starts inside a word
     */
    static MessageFields of(String text) {
        MessageFields fields = new MessageFields();
        int at = 0;
        while (at < text.length()) {
            char first = text.charAt(at);
            if (first == ' ') {
                at++;
                continue;
            }
            boolean quoted = first == '"';
            int end = text.indexOf(quoted ? '"' : ' ', at + 1);
            if (end < 0 && quoted) {
                throw new IllegalArgumentException("a quoted field of the Napster message has no closing quote");
            }
            end = end < 0 ? text.length() : end;
            String field = text.substring(quoted ? at + 1 : at, end);
            if (field.contains("\"")) {
                throw new IllegalArgumentException(
                        "the Napster message has a quote in the middle of a word: " + abbreviate(field));
            }
            fields.all.add(field);
            at = end + 1;
        }
        return fields;
    }

    boolean hasNext() {
        return next < all.size();
    }

    /**
     * Returns the next field.
     *
     * @throws IllegalArgumentException if no field is left
     */
    String text() {
        if (!hasNext()) {
            throw new IllegalArgumentException("the Napster message ends too early, after field " + next);
        }
        return all.get(next++);
    }

    /**
     * Returns the next field, validated by {@link #word(String)}, because a nick with a space could not be encoded
     * again.
     */
    String word() {
        return word(text());
    }

    /**
     * Returns the next field as a number.
     *
     * @throws IllegalArgumentException if the field is not a number from 0 to {@code max}
     */
    long number(long max) {
        String text = text();
        if (!text.matches("\\d{1,18}") || Long.parseLong(text) > max) {
            throw new IllegalArgumentException("field " + next + " must be a number from 0 to " + max);
        }
        return Long.parseLong(text);
    }

    int nextInt() {
        return (int) number(Integer.MAX_VALUE);
    }

    static boolean isWord(String text) {
        return !text.isEmpty() && !text.contains(" ") && !text.contains("\"");
    }

    /** Returns the text after checking that it is a word without spaces or quotes, such as a nick. */
    static String word(String text) {
        if (!isWord(text)) {
            throw new IllegalArgumentException("expected a word without spaces or quotes: " + abbreviate(text));
        }
        return text;
    }

    /** Returns the text in double quotes, after checking that it contains no quote. */
    static String quoted(String text) {
        if (text.contains("\"")) {
            throw new IllegalArgumentException("a name with a quote cannot be sent: " + abbreviate(text));
        }
        return '"' + text + '"';
    }

    /** Returns a name that forms the whole payload of a message, after checking that it contains no quote. */
    static String unquoted(String text) {
        quoted(text);
        return text;
    }

    /** Returns the text without its enclosing quotes, if it has any. */
    static String withoutQuotes(String text) {
        boolean quoted = text.length() >= 2 && text.startsWith("\"") && text.endsWith("\"");
        return quoted ? text.substring(1, text.length() - 1) : text;
    }

    private static String abbreviate(String text) {
        return text.length() <= 40 ? text : text.substring(0, 40) + "…";
    }
}
