package dev.starling.testbed.overlay;

import java.util.List;
import java.util.Optional;

/**
 * The results of an overlay job.
 *
 * @param rounds all rounds
 * @param killings the kills, in their order
 * @param transfersDone the number of downloads that were completed and verified
 * @param overload an explanation, if the machine could not keep up with the peers
 */
public record OverlaySummary(
        String world,
        OverlayKind overlay,
        int peers,
        int alive,
        List<OverlayRound> rounds,
        List<Killing> killings,
        int transfersDone,
        int transfersFailed,
        boolean serverDown,
        Optional<String> overload) {
    /** A kill, and the first round after it. */
    public record Killing(String what, int round) {}

    /**
     * A kill and its effect.
     *
     * @param round the first round after it
     * @param before the fraction reached in the preceding round, or NaN if there was none
     * @param after the fraction reached in the following round
     * @param healed the number of rounds until everything reachable was reached again: 0 for immediately, −1 for never
     */
    public record Loss(String what, int round, double before, double after, int healed) {}

    /** Returns the effect of each kill. */
    public List<Loss> losses() {
        return killings.stream().map(this::loss).toList();
    }

    private Loss loss(Killing killing) {
        int index = killing.round() - 1;
        double before = index == 0 ? Double.NaN : rounds.get(index - 1).share();
        double after = index < rounds.size() ? rounds.get(index).share() : Double.NaN;
        int healed = 0;
        while (index + healed < rounds.size() && !rounds.get(index + healed).isWhole()) {
            healed++;
        }
        return new Loss(killing.what(), killing.round(), before, after, index + healed < rounds.size() ? healed : -1);
    }

    /**
     * Returns whether all rounds before the first kill, and the last round, reached everything reachable. If the server is dead, the last
     * round may instead reach nothing.
     */
    public boolean ok() {
        return problems().isEmpty();
    }

    /** Returns the human-readable reasons why the results are not {@link #ok}. */
    public List<String> problems() {
        int calm = killings.isEmpty() ? rounds.size() : killings.getFirst().round() - 1;
        for (int i = 0; i < rounds.size(); i++) {
            OverlayRound round = rounds.get(i);
            boolean counts = i < calm || (i == rounds.size() - 1 && !(serverDown && round.reached() == 0));
            if (counts && !round.isWhole()) {
                String problem = "round " + (i + 1) + " reached only " + round.reached() + " of " + round.possible()
                        + " reachable targets";
                return overload.map(cause -> List.of(problem, cause)).orElse(List.of(problem));
            }
        }
        return List.of();
    }
}
