package dev.starling.testbed;

import dev.starling.internal.core.text.Shares;
import dev.starling.internal.core.text.Times;
import dev.starling.internal.core.util.Excerpt;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/** Parses and formats the text form of control commands. */
public final class ControlText {
    private static final int TEXT_MAX = 4096;

    private ControlText() {}

    /**
     * Parses a line.
     *
     * @throws IllegalArgumentException if the line is invalid, with a message that names the expected form
     */
    public static Control parse(String line) {
        if (line.length() > TEXT_MAX) {
            throw new IllegalArgumentException(
                    "a command may have at most " + TEXT_MAX + " characters, not " + line.length());
        }
        String[] words = line.strip().split("\\s+");
        return switch (words[0]) {
            case "ping" -> words.length == 1 ? new Control.PingAround() : two(words, Control.Ping::new);
            case "publish" -> publish(line.strip().substring("publish".length()).strip());
            case "snapshot" -> words.length == 1 ? new Control.Snapshot(-1) : one(words, Control.Snapshot::new);
            case "add" -> alone(words, new Control.Add());
            case "kill" -> kill(words);
            case "cut" -> two(words, Control.Cut::new);
            case "heal" -> words.length == 1 ? new Control.HealAll() : two(words, Control.Heal::new);
            case "partition" -> partition(line.strip().substring("partition".length()));
            case "topology" ->
                new Control.Shape(Topology.parse(word(words, 1, "a shape: full, line, ring or random:K")));
            case "loss" -> new Control.Loss(Shares.parse(value(words, "a share such as 0.05 or 5%")));
            case "latency" -> latency(words);
            default ->
                throw new IllegalArgumentException("there is no command " + Excerpt.quote(words[0])
                        + "; the commands are ping, publish, snapshot, add, kill, cut, heal, partition, topology, loss"
                        + " and latency");
        };
    }

    private interface OfTwo {
        Control of(int one, int other);
    }

    private static Control one(String[] words, IntFunction<Control> control) {
        if (words.length != 2 || !isPeer(words[1])) {
            throw new IllegalArgumentException(
                    quoted(words) + " needs the number of a peer, such as " + words[0] + " 3");
        }
        return control.apply(Integer.parseInt(words[1]));
    }

    private static Control kill(String[] words) {
        return words.length == 3 && words[1].equals("seed") && isPeer(words[2]) && !words[2].matches("0+")
                ? new Control.Kill(-Integer.parseInt(words[2]))
                : one(words, Control.Kill::new);
    }

    private static Control two(String[] words, OfTwo control) {
        if (words.length != 3 || !isPeer(words[1]) || !isPeer(words[2])) {
            throw new IllegalArgumentException(
                    quoted(words) + " needs the numbers of two peers, such as " + words[0] + " 0 1");
        }
        int one = Integer.parseInt(words[1]);
        int other = Integer.parseInt(words[2]);
        if (one == other) {
            throw new IllegalArgumentException(quoted(words) + " needs two different peers");
        }
        return control.of(one, other);
    }

    private static boolean isPeer(String word) {
        return word.matches("[0-9]{1,6}");
    }

    private static String quoted(String[] words) {
        return '"' + String.join(" ", words) + '"';
    }

    private static Control alone(String[] words, Control control) {
        if (words.length != 1) {
            throw new IllegalArgumentException(quoted(words) + ": " + words[0] + " takes no arguments");
        }
        return control;
    }

    private static String rest(String[] words) {
        return String.join(" ", Arrays.asList(words).subList(1, words.length));
    }

    private static String word(String[] words, int index, String what) {
        if (words.length != index + 1) {
            throw new IllegalArgumentException(quoted(words) + " needs " + what);
        }
        return words[index];
    }

    /** Returns all text after the command, because a space may separate a number from its unit. */
    private static String value(String[] words, String what) {
        if (words.length == 1) {
            throw new IllegalArgumentException(quoted(words) + " needs " + what);
        }
        return rest(words);
    }

    private static Control publish(String rest) {
        String[] words = rest.split("\\s+", 2);
        if (isPeer(words[0])) {
            return new Control.Publish(Integer.parseInt(words[0]), words.length > 1 ? words[1] : "hello again");
        }
        return new Control.Publish(-1, rest.isEmpty() ? "hello again" : rest);
    }

    private static Control partition(String text) {
        List<List<Integer>> parts = new ArrayList<>();
        SortedSet<Integer> all = new TreeSet<>();
        for (String part : text.split("\\|", -1)) {
            List<Integer> members = part(part.strip());
            for (int member : members) {
                if (!all.add(member)) {
                    throw new IllegalArgumentException(
                            "peer " + member + " is in two parts of the partition; list each peer only once");
                }
            }
            parts.add(members);
        }
        return new Control.Partition(List.copyOf(parts));
    }

    private static List<Integer> part(String text) {
        if (!text.matches("[0-9]{1,6}(-[0-9]{1,6})?([ ,]+[0-9]{1,6}(-[0-9]{1,6})?)*")) {
            throw new IllegalArgumentException(
                    "each part of a partition must list peers, such as 0-4 or 0,2,5-9, not \"" + text + "\"");
        }
        List<Integer> members = new ArrayList<>();
        for (String range : text.split("[ ,]+")) {
            String[] ends = range.split("-");
            int low = Integer.parseInt(ends[0]);
            int high = Integer.parseInt(ends[ends.length - 1]);
            if (high < low || high - low > 100_000) {
                throw new IllegalArgumentException(
                        "a range of peers must be LOW-HIGH, such as 0-4, and span at most 100000, not " + range);
            }
            for (int peer = low; peer <= high; peer++) {
                members.add(peer);
            }
        }
        return List.copyOf(members);
    }

    private static Control latency(String[] words) {
        if (words.length == 1) {
            throw new IllegalArgumentException(
                    "latency needs one duration, or a minimum and a maximum, such as 20ms 120ms");
        }
        List<Duration> ends = Times.parseRange(rest(words));
        return new Control.LatencyRange(ends.getFirst(), ends.getLast());
    }

    /** Formats a command so that {@link #parse} returns an equal one. */
    public static String format(Control control) {
        return switch (control) {
            case Control.PingAround() -> "ping";
            case Control.Ping(int from, int to) -> "ping " + from + " " + to;
            case Control.Publish(int from, String text) -> "publish " + (from < 0 ? "" : from + " ") + text;
            case Control.Snapshot(int initiator) -> initiator < 0 ? "snapshot" : "snapshot " + initiator;
            case Control.Add() -> "add";
            case Control.Kill(int peer) -> peer < 0 ? "kill seed " + -peer : "kill " + peer;
            case Control.Cut(int one, int other) -> "cut " + one + " " + other;
            case Control.Heal(int one, int other) -> "heal " + one + " " + other;
            case Control.Partition(List<List<Integer>> parts) ->
                "partition " + parts.stream().map(ControlText::ranges).collect(Collectors.joining(" | "));
            case Control.HealAll() -> "heal";
            case Control.Shape(Topology topology) -> "topology " + topology;
            case Control.Loss(double share) -> "loss " + decimal(share);
            case Control.LatencyRange(Duration min, Duration max) -> "latency " + time(min) + " " + time(max);
        };
    }

    private static String decimal(double value) {
        return String.format(Locale.ROOT, "%.9f", value).replaceFirst("\\.?0+$", "");
    }

    private static String time(Duration time) {
        return time.toNanos() % 1_000_000 == 0 ? time.toMillis() + "ms" : time.toNanos() / 1000 + "us";
    }

    private static String ranges(List<Integer> part) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < part.size(); i++) {
            int first = part.get(i);
            while (i + 1 < part.size() && part.get(i + 1) == part.get(i) + 1) {
                i++;
            }
            int last = part.get(i);
            text.append(text.isEmpty() ? "" : ",").append(first).append(last > first ? "-" + last : "");
        }
        return text.toString();
    }
}
