package dev.starling.filesharing.keyword;

import dev.starling.core.Bytes;
import java.text.Normalizer;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;

/**
 * Splits file names and queries into the normalized words that all servents hash alike. Query routing tables exclude a
 * leaf by these words, so a difference in one letter would hide its files. Beyond ASCII, the rules are those of
 * gtk-gnutella: case is folded, accents are removed, compatibility forms are decomposed, and a change of script starts
 * a new word.
 */
public final class KeywordTokenizer {
    /** The minimum length of an ASCII word. In other scripts, a single character may be a word. */
    private static final int ASCII_CHARS_MIN = 2;

    /**
     * The combining marks that distinguish words, in kana, Indic scripts, Tibetan and others. All other marks are
     * removed as accents.
     */
    private static final String MARKS_KEPT = "\u0345\u093c\u094d\u0951\u0952\u09bc\u09cd\u0a3c\u0a4d\u0abc\u0acd"
            + "\u0b3c\u0b4d\u0bcd\u0c4d\u0cbc\u0ccd\u0dca\u0e3a\u0eb8\u0eb9\u0f18\u0f19\u0f35\u0f37\u0f39\u0f71\u0f72"
            + "\u0f74\u0f7a\u0f7b\u0f7c\u0f7d\u0f80\u0f82\u0f83\u0f84\u0f86\u0f87\u0fc6\u1037\u1039\u1714\u1734"
            + "\u18a9\u1939\u193a\u193b\u3099\u309a";

    private KeywordTokenizer() {}

    /** Returns Gnutella's keywords, which exclude single ASCII characters. */
    public static Set<String> of(Bytes text) {
        Set<String> words = allWords(text.text());
        words.removeIf(word -> word.length() < ASCII_CHARS_MIN && isAscii(word));
        return words;
    }

    /** Returns the distinct words of any length. */
    public static Set<String> allWords(String all) {
        String plain = isAscii(all) ? all.toLowerCase(Locale.ROOT) : normalize(all);
        Set<String> words = new LinkedHashSet<>();
        int begin = 0;
        for (int at = 0; at <= plain.length(); at++) {
            if (at == plain.length() || isSeparator(plain.charAt(at))) {
                if (at > begin) {
                    words.add(plain.substring(begin, at));
                }
                begin = at + 1;
            }
        }
        return words;
    }

    private static boolean isAscii(String text) {
        return text.chars().allMatch(c -> c < 128);
    }

    /**
     * Returns whether a character separates words. {@link #normalize} has already replaced non-ASCII separators with
     * spaces.
     */
    private static boolean isSeparator(char c) {
        return c < 128 && !(c >= 'a' && c <= 'z') && !(c >= '0' && c <= '9');
    }

    private static String normalize(String text) {
        StringBuilder folded = new StringBuilder();
        Normalizer.normalize(text, Normalizer.Form.NFC).codePoints().forEach(c -> fold(c, folded));
        StringBuilder kept = new StringBuilder();
        Normalizer.normalize(folded, Normalizer.Form.NFKD).codePoints().forEach(c -> appendFiltered(c, kept));
        StringBuilder parted = new StringBuilder();
        int last = ' ';
        for (int c :
                Normalizer.normalize(kept, Normalizer.Form.NFC).codePoints().toArray()) {
            boolean another = !Objects.equals(Character.UnicodeBlock.of(c), Character.UnicodeBlock.of(last));
            if (another && c != ' ' && last != ' ') {
                parted.append(' ');
            }
            parted.appendCodePoint(c);
            last = c;
        }
        return parted.toString();
    }

    /**
     * Applies Unicode's full case folding. Converting to upper case first turns ß into ss and the final sigma into a
     * sigma.
     */
    private static void fold(int c, StringBuilder out) {
        if (c == 'ı') {
            // The dotless i has a case mapping only in Turkish.
            out.appendCodePoint(c);
            return;
        }
        Character.toString(c)
                .toUpperCase(Locale.ROOT)
                .codePoints()
                .map(Character::toLowerCase)
                .forEach(out::appendCodePoint);
    }

    private static void appendFiltered(int c, StringBuilder out) {
        switch (Character.getType(c)) {
            case Character.LOWERCASE_LETTER,
                    Character.OTHER_LETTER,
                    Character.MODIFIER_LETTER,
                    Character.DECIMAL_DIGIT_NUMBER -> out.appendCodePoint(c);
            case Character.NON_SPACING_MARK -> {
                if (MARKS_KEPT.indexOf(c) >= 0) {
                    out.appendCodePoint(c);
                }
            }
            default -> out.append(' ');
        }
    }
}
