package dev.starling.junit;

import java.math.BigDecimal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** The lines of a run that its report shows: the last ones, the problems before them, and the last of Starling's own. */
final class LogExcerpt {
    private static final int LINES = 20;
    private static final int EARLIER_PROBLEMS = 10;
    private static final int STARLING_LINES = 3;

    private record Line(String text, boolean problem) {}

    private final Deque<Line> last = new ArrayDeque<>();
    private final Deque<String> earlierProblems = new ArrayDeque<>();
    private final Deque<String> lastOfStarling = new ArrayDeque<>();
    private long earlierProblemCount;

    void add(String text, boolean problem) {
        retain(last, LINES, new Line(text, problem)).filter(Line::problem).ifPresent(displaced -> {
            earlierProblemCount++;
            retain(earlierProblems, EARLIER_PROBLEMS, displaced.text());
        });
    }

    void addOfStarling(String text) {
        retain(lastOfStarling, STARLING_LINES, text);
    }

    /** Adds a line, and returns the one that it has displaced. */
    private static <T> Optional<T> retain(Deque<T> lines, int max, T line) {
        lines.add(line);
        return lines.size() > max ? Optional.of(lines.removeFirst()) : Optional.empty();
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>(last.stream().map(Line::text).toList());
        if (!earlierProblems.isEmpty()) {
            lines.add("Earlier warnings, errors and lost writes (the last " + earlierProblems.size() + " of "
                    + earlierProblemCount + "):");
            lines.addAll(earlierProblems);
        }
        if (!lastOfStarling.isEmpty()) {
            lines.add("Starling's own log ends with:");
            lines.addAll(lastOfStarling);
        }
        return List.copyOf(lines);
    }

    /** Returns a line of a report. Control characters are replaced, so that the text cannot affect a terminal. */
    static String timed(long millis, String text) {
        String time = BigDecimal.valueOf(millis, 3).toPlainString();
        StringBuilder line = new StringBuilder()
                .repeat(' ', Math.max(0, 9 - time.length()))
                .append(time)
                .append(" s  ");
        text.codePoints().forEach(c -> line.appendCodePoint(Character.isISOControl(c) ? ' ' : c));
        return line.toString();
    }
}
