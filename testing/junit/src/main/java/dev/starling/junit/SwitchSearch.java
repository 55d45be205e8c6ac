package dev.starling.junit;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Chooses the task switches of one seed. As in PCT (Burckhardt et al., ASPLOS 2010), a race needs only a few, each of which holds one
 * task back while all others continue. PCT draws them uniformly from all steps, which in a long run would miss code that runs once, so
 * they are drawn for each site instead.
 */
final class SwitchSearch {
    /** This keeps a replay code short enough for a command line. */
    private static final int SWITCHES_MAX = 50;

    /**
     * How a seed spreads its switches.
     *
     * @param share the fraction of the sites that can switch
     * @param eagerness the n-th visit of such a site switches with this value divided by n as its probability
     */
    private record Spread(double share, double eagerness) {}

    private static final List<Spread> SPREADS =
            List.of(new Spread(0, 0), new Spread(0.1, 6), new Spread(0.3, 2), new Spread(1, 0.5));

    private final Dice dice;
    private final Spread spread;
    private final long periodMs;
    /** Earlier visits do not count, so that some seeds keep their switches for the later part of a run. */
    private final long fromMs;

    private final long durationMsMax;
    private final Map<String, Boolean> armed = new HashMap<>();
    private final Map<String, Long> visits = new HashMap<>();
    private int switches;

    SwitchSearch(Dice dice, long periodMs) {
        this.dice = dice;
        this.periodMs = periodMs;
        spread = dice.oneOf(SPREADS);
        fromMs = dice.chance(0.5) ? 0 : dice.uniform(0, periodMs * 3 / 4);
        durationMsMax = dice.oneOf(List.of(10L, 200L, 2_000L));
    }

    Optional<Fault> at(Node node, Trigger step, String site, long nowMs) {
        if (switches == SWITCHES_MAX
                || nowMs < fromMs
                || !node.canHave(FaultKind.TASK_SWITCH)
                || !armed.computeIfAbsent(site, first -> dice.chance(spread.share()))
                || !dice.chance(spread.eagerness() / visits.merge(site, 1L, Long::sum))
                || !node.canSwitchTask()) {
            return Optional.empty();
        }
        switches++;
        long durationMs = Math.min(dice.logUniform(Math.max(1, durationMsMax / 100), durationMsMax), periodMs - nowMs);
        return Optional.of(
                new Fault(FaultKind.TASK_SWITCH, List.of(node.name()), List.of(), nowMs, durationMs, 0, step));
    }
}
