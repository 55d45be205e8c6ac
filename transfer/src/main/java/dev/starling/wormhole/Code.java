package dev.starling.wormhole;

import dev.starling.text.Texts;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * What two people tell each other so that their computers meet: {@code 7-crossover-clockwork}. The number before the first dash says where, all of it together
 * proves who.
 *
 * @param text as both sides have to have it, letter by letter
 */
public record Code(String text) {
    private static final Pattern FORM = Pattern.compile("[0-9]+(-[^ ]*)?");
    /** What Starling and magic-wormhole print before a code. */
    private static final Pattern LABEL = Pattern.compile(
            "(?i)^(\\$ )?((wormhole )?code( is)?:|(\\S*/)?(starling|wormhole\\S*) (get|receive|recv|rx)) *");

    private static final int CHARS_MAX = 200;

    /** Checks the form. */
    public Code {
        if (!isValid(text)) {
            throw new IllegalArgumentException("\"" + text
                    + "\" is no code: one begins with a number, as 7-crossover-clockwork does, and has no spaces");
        }
    }

    /** Whether a text has the form of a code. */
    public static boolean isValid(String text) {
        return text.length() <= CHARS_MAX && FORM.matcher(text).matches();
    }

    /** A new one at this place, a word for each byte, which are random. */
    public static Code at(String nameplate, byte[] random) {
        return new Code(nameplate + "-" + Words.of(random));
    }

    /**
     * A code as people type it or paste it from a message: in quotes, with its label or command, with spaces in place of dashes, or in capitals. One that somebody has made up himself
     * stays as it is. A tab behind the beginning of a word stands for its rest, as at magic-wormhole's prompt.
     */
    public static Code typed(String typed) {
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
        List<String> fitting = Words.at(place).stream()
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

    /** Where both sides meet: the number that begins the code. */
    public String nameplate() {
        int dash = text.indexOf('-');
        return dash < 0 ? text : text.substring(0, dash);
    }

    private static List<String> words(String code) {
        int dash = code.indexOf('-');
        return dash < 0 ? List.of() : List.of(code.substring(dash + 1).split("-", -1));
    }

    /** The words that programs choose for a place, counted from 0: those who type a code need not type them to the end. */
    public static List<String> wordsAt(int place) {
        return Words.at(place);
    }

    /** The places of words that no program chooses. */
    private static List<Integer> unknown(String code) {
        List<String> words = words(code);
        List<Integer> places = new ArrayList<>();
        for (int place = 0; place < words.size(); place++) {
            if (!Words.fits(words.get(place), place)) {
                places.add(place);
            }
        }
        return places;
    }

    /**
     * What was probably meant, where a program chose most of the code and one word has been mistyped. There is one attempt for each code, so it is worth
     * asking.
     */
    public Optional<Code> meant() {
        List<String> words = new ArrayList<>(words(text));
        List<Integer> unknown = unknown(text);
        if (unknown.size() != 1 || words.size() < 2) {
            return Optional.empty();
        }
        int place = unknown.getFirst();
        return Words.near(words.get(place).toLowerCase(Locale.ROOT), place).map(word -> {
            words.set(place, word);
            return new Code(nameplate() + "-" + String.join("-", words));
        });
    }

    @Override
    public String toString() {
        return text;
    }
}
