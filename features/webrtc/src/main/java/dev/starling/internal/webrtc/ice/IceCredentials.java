package dev.starling.internal.webrtc.ice;

import java.util.random.RandomGenerator;

/** The username fragment and the password of one agent (RFC 8839 §5.4). */
public record IceCredentials(String ufrag, String password) {
    private static final String ALPHABET = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    private static final int UFRAG_CHARS_MIN = 4;
    private static final int PASSWORD_CHARS_MIN = 22;
    private static final int CHARS_MAX = 256;
    /** Generated values use only letters and digits, because some signalling servers mangle the other two. */
    private static final int GENERATED_ALPHABET = 62;

    public IceCredentials {
        if (!isUfrag(ufrag) || !isPassword(password)) {
            throw new IllegalArgumentException("ice-ufrag must have 4 to 256 and ice-pwd 22 to 256 letters, digits, +"
                    + " or /, but they have " + ufrag.length() + " and " + password.length() + " characters");
        }
    }

    /** Returns new credentials with 47 and 142 random bits. */
    public static IceCredentials generate(RandomGenerator random) {
        return new IceCredentials(text(8, random), text(24, random));
    }

    private static String text(int length, RandomGenerator random) {
        StringBuilder text = new StringBuilder();
        while (text.length() < length) {
            text.append(ALPHABET.charAt(random.nextInt(GENERATED_ALPHABET)));
        }
        return text.toString();
    }

    /** Returns whether a text is a valid username fragment. */
    public static boolean isUfrag(String text) {
        return isValid(text, UFRAG_CHARS_MIN);
    }

    /** Returns whether a text is a valid password. */
    public static boolean isPassword(String text) {
        return isValid(text, PASSWORD_CHARS_MIN);
    }

    private static boolean isValid(String text, int charsMin) {
        return text.length() >= charsMin
                && text.length() <= CHARS_MAX
                && text.chars().allMatch(c -> ALPHABET.indexOf(c) >= 0);
    }

    /** Returns a description without the password. */
    @Override
    public String toString() {
        return "IceCredentials[" + ufrag + "]";
    }
}
