package dev.starling.junit;

import dev.starling.sim.step.Step;
import java.util.Optional;
import java.util.HashMap;
import java.util.Map;
import java.util.List;

/**
 * Starts incidents at places in the application's code. As with FoundationDB's BUGGIFY, a run arms a few sites and then strikes at them
 * repeatedly, but the application need not mark them. A site that runs rarely is usually a change of state, so it is preferred.
 */
final class SiteFaults {
    /** A site that a node has not run for this long counts as rare. */
    private static final double RARE_MS = 3_000;

    private static final List<Step> LATER_STEPS = List.of(Step.SEND, Step.RECEIVE, Step.TASK);

    private static final class ArmedSite {
        final Incident incident;
        final Map<Node, Long> visitedMs = new HashMap<>();
        long strikesLeft;

        ArmedSite(Incident incident, long strikes) {
            this.incident = incident;
            strikesLeft = strikes;
        }
    }

    /** An incident that waits for some further steps of its victim. */
    private record Countdown(Incident incident, Step step, long left) {}

    private final Dice dice;
    private final FaultMix mix;
    private final Incidents incidents;
    private final long periodMs;
    private final double share;
    private final CodeSites code = new CodeSites();
    private final Map<Long, Optional<ArmedSite>> sites = new HashMap<>();
    private final Map<Node, Countdown> countdowns = new HashMap<>();

    /** Creates the strategy, which arms about the given share of the sites. */
    SiteFaults(Dice dice, FaultMix mix, Incidents incidents, long periodMs, double share) {
        this.dice = dice;
        this.mix = mix;
        this.incidents = incidents;
        this.periodMs = periodMs;
        this.share = share;
    }

    void logged() {
        code.noteCaller();
    }

    /** Returns the faults that begin at this step. */
    List<Fault> at(Node node, Step step, String name, long nowMs) {
        Optional<Incident> due = countDown(node, step);
        if (step != Step.SEND && step != Step.RECEIVE) {
            Optional<Incident> struck = visit(node, step, name, nowMs);
            due = due.or(() -> struck);
        }
        return due.map(incident -> incidents.faults(incident, node, nowMs)).orElse(List.of());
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

    private Optional<Incident> visit(Node node, Step step, String name, long nowMs) {
        double interest = step == Step.POINT ? 4 : step == Step.TASK && code.isTurnEventful() ? 2 : 0.5;
        long key = code.of(step, name);
        ArmedSite site = mix.allowsAny(node)
                ? sites.computeIfAbsent(key, first -> arm(node, step, share * interest)).orElse(null)
                : null;
        if (site == null || site.strikesLeft == 0) {
            return Optional.empty();
        }
        Long previousMs = site.visitedMs.put(node, nowMs);
        double rarity = previousMs == null ? 1 : Math.min(1, (nowMs - previousMs) / RARE_MS);
        boolean crashesInWrite = step == Step.DISK && site.incident.kinds().stream().anyMatch(FaultKind::endsProcess);
        if (!dice.chance(0.8 * (step == Step.POINT ? rarity : rarity * rarity))
                || (crashesInWrite && !mix.allows(node, FaultKind.CRASH_DURING_WRITE))) {
            return Optional.empty();
        }
        // Repeated faults in the start of a program would hide all the code behind it.
        site.strikesLeft = node.isStarting() ? site.strikesLeft / 8 : site.strikesLeft - 1;
        if (step == Step.TASK && dice.chance(0.3)) {
            countdowns.put(node, new Countdown(site.incident, dice.oneOf(LATER_STEPS), dice.logUniform(1, 8)));
            return Optional.empty();
        }
        return Optional.of(site.incident);
    }

    private Optional<ArmedSite> arm(Node node, Step step, double probability) {
        if (!dice.chance(Math.min(probability, 0.75))) {
            return Optional.empty();
        }
        long durationMs = dice.chance(0.5) ? dice.logUniform(50, periodMs / 3) : dice.uniform(50, periodMs / 10);
        return Optional.of(new ArmedSite(incidents.draw(mix.drawAbrupt(node, step), durationMs), dice.logUniform(1, 24)));
    }
}
