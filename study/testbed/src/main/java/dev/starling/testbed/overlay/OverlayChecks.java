package dev.starling.testbed.overlay;

import dev.starling.internal.core.text.Shares;
import dev.starling.testbed.run.Verdict;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/** The checks on the rounds of an overlay, by the names that scenario files use. */
public final class OverlayChecks {
    /** Evaluates one check on a run. */
    private interface Check {
        Verdict judge(List<OverlayRound> rounds);
    }

    private static final Map<String, Function<String, Check>> BY_NAME =
            Collections.unmodifiableMap(new TreeMap<>(Map.of(
                    "reached",
                            text -> {
                                double share = Shares.parse(text);
                                return rounds -> atLeast(share, rounds);
                            },
                    "reached-at-last",
                            text -> {
                                double share = Shares.parse(text);
                                return rounds -> atLeast(share, rounds.subList(rounds.size() - 1, rounds.size()));
                            },
                    "healed-within",
                            text -> {
                                int most = number(text);
                                return rounds -> healed(most, rounds);
                            },
                    "hops-at-most",
                            text -> {
                                int most = number(text);
                                return rounds -> {
                                    int hops = rounds.stream()
                                            .mapToInt(OverlayRound::hopsMax)
                                            .max()
                                            .orElse(0);
                                    return rounds.stream().allMatch(round -> round.reached() == 0)
                                            ? new Verdict(false, "nothing was delivered")
                                            : new Verdict(hops <= most, "at most " + hops + " hops");
                                };
                            },
                    "peers",
                            text -> {
                                int peers = number(text);
                                return rounds -> new Verdict(
                                        rounds.getLast().alive() == peers,
                                        rounds.getLast().alive() + " peers");
                            })));

    private OverlayChecks() {}

    /** Returns all names, sorted. */
    public static Set<String> names() {
        return BY_NAME.keySet();
    }

    /**
     * Validates a check.
     *
     * @throws IllegalArgumentException if the name is unknown or the value is invalid
     */
    public static void require(String name, String value) {
        check(name, value);
    }

    private static Check check(String name, String value) {
        Function<String, Check> make = BY_NAME.get(name);
        if (make == null) {
            throw new IllegalArgumentException(
                    "there is no check \"" + name + "\" of an overlay; the checks are " + BY_NAME.keySet());
        }
        try {
            return make.apply(value);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("the check " + name + " = " + value + ": " + e.getMessage(), e);
        }
    }

    /** Evaluates a check on these rounds. */
    public static Verdict judge(String name, String value, List<OverlayRound> rounds) {
        return check(name, value).judge(rounds);
    }

    private static int number(String text) {
        if (!text.matches("[0-9]{1,6}")) {
            throw new IllegalArgumentException("the value must be a whole number, such as 3");
        }
        return Integer.parseInt(text);
    }

    /** Returns the fraction reached of what was reachable, which excludes peers beyond a partition. */
    private static double share(OverlayRound round) {
        return round.possible() == 0 ? 1 : (double) Math.min(round.reached(), round.possible()) / round.possible();
    }

    private static Verdict atLeast(double share, List<OverlayRound> rounds) {
        if (rounds.stream().allMatch(round -> round.possible() == 0)) {
            return new Verdict(false, "no peer could be reached");
        }
        OverlayRound worst = rounds.getFirst();
        for (OverlayRound round : rounds) {
            worst = share(round) < share(worst) ? round : worst;
        }
        return new Verdict(
                share(worst) >= share,
                String.format(
                        Locale.ROOT,
                        "%d of %d in the worst round, number %d",
                        worst.reached(),
                        worst.possible(),
                        worst.number()));
    }

    /** Checks the number of rounds from the last event until everything reachable is reached. */
    private static Verdict healed(int most, List<OverlayRound> rounds) {
        // In a lesson, the user decides when events happen, so find the last event in the rounds.
        int from = rounds.size() - 1;
        while (from > 0 && rounds.get(from).event().isEmpty()) {
            from--;
        }
        if (rounds.get(from).event().isEmpty()) {
            return new Verdict(false, "no event has happened");
        }
        int healed = from;
        while (healed < rounds.size()
                && (rounds.get(healed).possible() == 0 || !rounds.get(healed).isWhole())) {
            healed++;
        }
        return healed == rounds.size()
                ? new Verdict(false, "no round after the last event reached everything")
                : new Verdict(healed - from <= most, healed - from + " rounds after the last event");
    }
}
