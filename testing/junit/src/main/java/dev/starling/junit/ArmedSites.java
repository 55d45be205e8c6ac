package dev.starling.junit;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Arms a few sites for the whole run, each with an incident of its own, as FoundationDB's BUGGIFY does. */
final class ArmedSites implements SiteFaults.Strategy {
    private record Armed(Incident incident, long strikesLeft) {}

    private final Dice dice;
    private final Incidents incidents;
    private final double share;
    private final Set<Long> seen = new HashSet<>();
    private final Map<Long, Armed> armed = new HashMap<>();

    ArmedSites(Dice dice, Incidents incidents) {
        this.dice = dice;
        this.incidents = incidents;
        share = dice.logUniform(20, 90) / 100.0;
    }

    @Override
    public Optional<Incident> at(CodeSites.Visit visit) {
        if (seen.add(visit.site()) && dice.chance(share * Math.sqrt(visit.interest()))) {
            armed.put(
                    visit.site(), new Armed(incidents.drawAbrupt(visit.node(), visit.step()), dice.logUniform(1, 24)));
        }
        Armed site = armed.get(visit.site());
        // The square root gives a frequent site as many strikes in a second as a rare one can get.
        if (site == null || site.strikesLeft() == 0 || !dice.chance(0.5 * Math.sqrt(visit.rarity()))) {
            return Optional.empty();
        }
        // Repeated faults in the start of a program would hide all the code behind it.
        long left = visit.node().isStarting() ? site.strikesLeft() / 8 : site.strikesLeft() - 1;
        armed.put(visit.site(), new Armed(site.incident(), left));
        return Optional.of(site.incident());
    }
}
