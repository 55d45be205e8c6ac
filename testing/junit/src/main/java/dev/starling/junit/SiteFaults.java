package dev.starling.junit;

import dev.starling.internal.simulator.step.Step;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Starts incidents at places in the application's code, or a few steps after them. The application need not mark those places. */
final class SiteFaults {
    private static final List<Step> LATER_STEPS = List.of(Step.SEND, Step.RECEIVE, Step.TASK);

    /** Selects the visits at which an incident begins. */
    interface Strategy {
        Optional<Incident> at(CodeSites.Visit visit);
    }

    /** An incident that waits for some further steps of its victim. */
    private record Countdown(Incident incident, Step step, long left) {}

    private final Dice dice;
    private final Incidents incidents;
    private final Strategy strategy;
    private final CodeSites code = new CodeSites();
    private final Map<Node, Countdown> countdowns = new HashMap<>();

    SiteFaults(Dice dice, Incidents incidents, Strategy strategy) {
        this.dice = dice;
        this.incidents = incidents;
        this.strategy = strategy;
    }

    void logged() {
        code.logged();
    }

    /** Returns the faults that begin at this step. */
    List<Fault> at(Node node, Step step, String name, long nowMs) {
        Optional<Incident> due = countDown(node, step);
        if (due.isEmpty() && step != Step.SEND && step != Step.RECEIVE) {
            due = select(code.visit(node, step, name, nowMs));
        }
        if (due.isEmpty() || !incidents.canBegin(due.get(), node, step)) {
            return List.of();
        }
        code.clearTurn();
        return incidents.faults(due.get(), node, nowMs);
    }

    private Optional<Incident> countDown(Node node, Step step) {
        Countdown countdown = countdowns.get(node);
        if (countdown == null || countdown.step() != step) {
            return Optional.empty();
        }
        if (countdown.left() > 1) {
            countdowns.put(node, new Countdown(countdown.incident(), step, countdown.left() - 1));
            return Optional.empty();
        }
        countdowns.remove(node);
        return Optional.of(countdown.incident());
    }

    private Optional<Incident> select(CodeSites.Visit visit) {
        Optional<Incident> selected = incidents.canHit(visit.node()) ? strategy.at(visit) : Optional.empty();
        if (selected.isPresent() && visit.step() == Step.TASK && dice.chance(0.3)) {
            countdowns.put(visit.node(), new Countdown(selected.get(), dice.oneOf(LATER_STEPS), dice.logUniform(1, 8)));
            return Optional.empty();
        }
        return selected;
    }
}
