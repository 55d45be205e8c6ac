package dev.starling.transfer;

import dev.starling.internal.core.text.Texts;
import dev.starling.internal.transfer.wormhole.PgpWordList;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A wormhole code, such as {@code 7-crossover-clockwork}. The number before the first dash is the nameplate, which
 * selects the mailbox. The whole code is the password.
 *
 * @param text the code, which must be identical on both sides
 */
public record Code(String text) {
    private static final Pattern FORM = Pattern.compile("[0-9]+(-[^ ]*)?");
    /** The labels that Starling and magic-wormhole print before a code. */
    private static final Pattern LABEL = Pattern.compile(
            "(?i)^(\\$ )?((wormhole )?code( is)?:|(\\S*/)?(starling|wormhole\\S*) (get|receive|recv|rx)) *");

    private static final int CHARS_MAX = 200;

    /**
     * Creates a code.
     *
     * @throws IllegalArgumentException if the text does not have the form of a code
     */
    public Code {
        if (!isValid(text)) {
            throw new IllegalArgumentException(
                    "\"" + text
                            + "\" is not a valid code: a code begins with a number and has no spaces, as in 7-crossover-clockwork");
        }
    }

    /** Returns whether a text has the form of a code. */
    public static boolean isValid(String text) {
        return text.length() <= CHARS_MAX && FORM.matcher(text).matches();
    }

    /** Returns a code with this nameplate and one word for each random byte. */
    public static Code at(String nameplate, byte[] random) {
        return new Code(nameplate + "-" + PgpWordList.of(random));
    }

    /**
     * Parses a code as users type or paste it: in quotes, with its label or command, with spaces instead of dashes, or
     * in capitals. A custom code is left unchanged. A tab after the start of a word completes it, as at
     * magic-wormhole's prompt.
     */
    public static Code parseUserInput(String typed) {
        String literal = Texts.stripped(completed(typed.stripLeading()));
        String cleaned = Texts.pasted(LABEL.matcher(Texts.pasted(literal)).replaceFirst(""));
        // A line break may stand between two words or within one.
        for (String candidate : List.of(literal, cleaned, Texts.pasted(literal.replaceAll("\\R", " ")))) {
            String usual = candidate.toLowerCase(Locale.ROOT).replaceAll("[\\s\u2010-\u2015\u2212_-]+", "-");
            if (isValid(usual) && !words(usual).isEmpty() && unknown(usual).isEmpty()) {
                return new Code(usual);
            }
        }
        return new Code(isValid(literal) || !isValid(cleaned) ? literal : cleaned);
    }

    private static String completed(String typed) {
        String[] parts = typed.split("\t+-?", -1);
        StringBuilder whole = new StringBuilder(parts[0]);
        for (int i = 1; i < parts.length; i++) {
            List<String> words = words(whole.toString().toLowerCase(Locale.ROOT));
            if (!words.isEmpty()) {
                whole.append(rest(words.getLast(), words.size() - 1));
            }
            whole.append(parts[i].isBlank() ? "" : "-").append(parts[i]);
        }
        return whole.toString();
    }

    private static String rest(String beginning, int place) {
        List<String> fitting = PgpWordList.at(place).stream()
                .filter(word -> word.startsWith(beginning))
                .toList();
        if (fitting.contains(beginning)) {
            return "";
        }
        if (fitting.size() != 1) {
            throw new IllegalArgumentException(
                    fitting.size() + " words begin with \"" + beginning + "\"; type the whole word");
        }
        return fitting.getFirst().substring(beginning.length());
    }

    /** Returns the nameplate: the number at the start of the code. */
    public String nameplate() {
        int dash = text.indexOf('-');
        return dash < 0 ? text : text.substring(0, dash);
    }

    private static List<String> words(String code) {
        int dash = code.indexOf('-');
        return dash < 0 ? List.of() : List.of(code.substring(dash + 1).split("-", -1));
    }

    /** Returns the words that generated codes use at a position, counted from 0, for completion. */
    public static List<String> wordsAt(int place) {
        return PgpWordList.at(place);
    }

    /** Returns the positions of the words that are not in the word list. */
    private static List<Integer> unknown(String code) {
        List<String> words = words(code);
        List<Integer> places = new ArrayList<>();
        for (int place = 0; place < words.size(); place++) {
            if (!PgpWordList.fits(words.get(place), place)) {
                places.add(place);
            }
        }
        return places;
    }

    /**
     * Returns the code that was probably meant if exactly one word of a generated code is mistyped. A code allows only
     * one attempt, so the caller should ask the user.
     */
    public Optional<Code> suggestion() {
        List<String> words = new ArrayList<>(words(text));
        List<Integer> unknown = unknown(text);
        if (unknown.size() != 1 || words.size() < 2) {
            return Optional.empty();
        }
        int place = unknown.getFirst();
        return PgpWordList.near(words.get(place).toLowerCase(Locale.ROOT), place)
                .map(word -> {
                    words.set(place, word);
                    return new Code(nameplate() + "-" + String.join("-", words));
                });
    }

    @Override
    public String toString() {
        return text;
    }
}
