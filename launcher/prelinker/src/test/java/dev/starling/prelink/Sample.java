package dev.starling.prelink;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Switches and records of every kind, and what they answer. */
public final class Sample implements Supplier<List<Object>> {
    public Sample() {}

    record Empty() {}

    record Whole(boolean flag, byte small, char letter, short medium, int usual, long large) {}

    record Broken(float narrow, double wide) {}

    record Around(@Nullable Object inner) {}

    interface Kinds {
        static String of(@Nullable Object value) {
            return switch (value) {
                case null -> "null";
                case String text when text.isEmpty() -> "no text";
                case String text when text.length() == 1 -> "letter";
                case CharSequence _ -> "text";
                case Around(Empty _) -> "around nothing";
                case Around(Around(String _)) -> "deep";
                case Whole _, Broken _ -> "numbers";
                case int[] _ -> "array";
                default -> "other";
            };
        }
    }

    static final class Constants {
        private Constants() {}

        static int of(String text) {
            return switch (text) {
                case "a" -> 1;
                case String other when other.isEmpty() -> 2;
                default -> 3;
            };
        }
    }

    private static List<@Nullable Object> values() {
        return Arrays.asList(
                null,
                "",
                "a",
                "ab",
                new Empty(),
                new Whole(true, (byte) -1, '\uffff', (short) -2, 3, 1L << 40),
                new Whole(false, (byte) -1, '\uffff', (short) -2, 3, 1L << 40),
                new Whole(true, (byte) -1, '\uffff', (short) -2, 3, 1L << 41),
                new Broken(Float.NaN, Double.NaN),
                new Broken(0f, 0d),
                new Broken(-0f, 0d),
                new Broken(0f, -0d),
                new Around(null),
                new Around(new Empty()),
                new Around(new Around("a")));
    }

    @Override
    public List<Object> get() {
        List<Object> answers = new ArrayList<>(List.of(Kinds.of(new int[0]), Constants.of("a"), Constants.of("")));
        for (Object one : values()) {
            answers.add(Kinds.of(one));
            if (one != null) {
                answers.add(one.hashCode());
                answers.add(one.toString());
                values().forEach(other -> answers.add(one.equals(other)));
            }
        }
        return answers;
    }
}
