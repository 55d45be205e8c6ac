package dev.starling.junit;

import dev.starling.internal.simulator.step.Step;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Repeats one incident at rare sites. Each recovery runs such code, so the faults follow the application from one to the next. */
final class Pursuit implements SiteFaults.Strategy {
    /** This keeps the replay code of a long run short enough for a command line. */
    private static final int STRIKES_MAX = 40;

    private final Dice dice;
    private final Incidents incidents;
    /** With a high value, only the most interesting sites are hit, so that a recovery also reaches its later stages. */
    private final int selectivity;

    private int strikes;
    private double interestMax = 0.5;
    private @Nullable Incident incident;

    Pursuit(Dice dice, Incidents incidents) {
        this.dice = dice;
        this.incidents = incidents;
        selectivity = dice.chance(0.3) ? 1 : 4;
    }

    @Override
    public Optional<Incident> at(CodeSites.Visit visit) {
        // A fault point must not make faults at the unmarked sites rarer.
        if (visit.step() != Step.POINT) {
            interestMax = Math.max(interestMax, visit.interest());
        }
        double preference = StrictMath.pow(Math.min(1, visit.interest() / interestMax), selectivity);
        if (strikes == STRIKES_MAX
                || !dice.chance(
                        0.9 * preference * visit.rarity() * (visit.node().isStarting() ? 0.1 : 1))) {
            return Optional.empty();
        }
        if (incident == null) {
            incident = incidents.drawAbrupt(visit.node(), visit.step());
        }
        strikes++;
        return Optional.of(incident);
    }
}
