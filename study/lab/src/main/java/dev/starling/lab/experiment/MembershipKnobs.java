package dev.starling.lab.experiment;

import dev.starling.lab.OptionRange;
import dev.starling.lab.crowd.Crowd;
import dev.starling.lab.membership.MembershipNetwork;
import dev.starling.overlay.membership.cyclon.CyclonConfig;
import dev.starling.overlay.membership.hyparview.HyParViewConfig;
import dev.starling.overlay.membership.seeds.SeedsConfig;
import dev.starling.overlay.membership.swim.SwimConfig;
import dev.starling.overlay.membership.swim.SwimConfig.Lifeguard;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The command-line options of a membership experiment. An option is null if it was not given, and is rejected if the
 * protocol does not support it.
 *
 * @param fail the fraction of peers that fail at once
 * @param rounds the rounds before the failures
 * @param healRounds the rounds after the failures
 * @param contacts the number of peers through which all others join; 0 means any member, or one bootstrap node for
 *     seeds
 * @param view hyparview: the size of the active view; cyclon, seeds: the size of the view
 * @param reserve hyparview: the size of the passive view
 * @param shuffle cyclon: the number of entries exchanged
 * @param replace hyparview: whether a neighbour that sends DISCONNECT is replaced
 * @param refresh hyparview: the rounds between refreshes through a contact; 0 disables them
 * @param silence hyparview: the rounds of silence after which a neighbour counts as failed; links then do not report
 *     failures
 * @param helpers swim: the number k of indirect probes
 * @param roundRobin swim: whether probe targets are chosen in turn instead of at random
 * @param suspicion swim: whether a suspected member has time to refute
 * @param suspicionFactor swim: the suspicion timeout, in periods times log10 N
 * @param lifeguard swim: whether all Lifeguard extensions are enabled
 * @param slow swim: the fraction of slow members
 * @param slowRounds swim: the rounds for which their messages are delayed
 */
public record MembershipKnobs(
        @Nullable Double fail,
        @Nullable Integer rounds,
        @Nullable Integer healRounds,
        @Nullable Integer contacts,
        @Nullable Integer view,
        @Nullable Integer reserve,
        @Nullable Integer shuffle,
        @Nullable Boolean replace,
        @Nullable Integer refresh,
        @Nullable Integer silence,
        @Nullable Integer helpers,
        @Nullable Boolean roundRobin,
        @Nullable Boolean suspicion,
        @Nullable Integer suspicionFactor,
        @Nullable Boolean lifeguard,
        @Nullable Double slow,
        @Nullable Integer slowRounds) {
    private static final int SIZE_MAX = 1000;
    private static final long SEEDS_ENTRIES_MAX = 5_000_000;
    private static final int SWIM_PEERS_MAX = 20_000;
    /** Limits memory, because every live peer stores an entry for every dead peer. */
    private static final long SWIM_DEAD_MAX = 5_000_000;

    private static final long ANSWER_NS = 10 * Crowd.TICK_NS;
    private static final Duration ROUND = Duration.ofNanos(MembershipNetwork.ROUND_NS);
    private static final Duration TIMEOUT = Duration.ofNanos(30 * Crowd.TICK_NS);
    private static final int REFRESH_ROUNDS = 30;

    /**
     * Returns the paper's configuration on the experiments' time scale, with links that report failures and a refresh
     * every 30 rounds.
     */
    public static HyParViewConfig hyParView() {
        return HyParViewConfig.DEFAULT
                .times(MembershipNetwork.ROUND_NS, ANSWER_NS, REFRESH_ROUNDS * MembershipNetwork.ROUND_NS)
                .silentPeriodsMax(0);
    }

    public static CyclonConfig cyclon() {
        return CyclonConfig.DEFAULT.period(ROUND);
    }

    public static SwimConfig swim() {
        return SwimConfig.DEFAULT.times(ROUND, TIMEOUT);
    }

    /**
     * Creates the experiment that the options describe.
     *
     * @param protocol hyparview, cyclon, seeds or swim
     * @throws IllegalArgumentException if the protocol or an option is invalid
     */
    public Experiment experiment(String protocol, int peers, double loss) {
        MembershipProtocol chosen = switch (protocol) {
            case "hyparview" -> hyParViewKnobs();
            case "cyclon" -> cyclonKnobs();
            case "seeds" -> seedsKnobs(peers);
            case "swim" -> swimKnobs(peers);
            default ->
                throw new IllegalArgumentException(
                        "--protocol must be hyparview, cyclon, seeds or swim, not \"" + protocol + "\"");
        };
        int before = or(rounds, protocol.equals("cyclon") ? 50 : 20);
        int after = or(healRounds, protocol.equals("cyclon") ? 50 : protocol.equals("swim") ? 60 : 10);
        Slowness slowness = new Slowness(slow == null ? 0 : slow, or(slowRounds, 20));
        return new MembershipExperiment(
                chosen, peers, fail == null ? 0 : fail, loss, before, after, or(contacts, 0), slowness);
    }

    private MembershipProtocol hyParViewKnobs() {
        rejectOtherOptions(
                "hyparview", Set.of("--view", "--reserve", "--replace", "--refresh", "--silence", "--contacts"));
        HyParViewConfig config = hyParView();
        int refreshRounds = or(refresh, REFRESH_ROUNDS);
        OptionRange.between("--refresh", refreshRounds, 0, SIZE_MAX);
        long refreshNs = refreshRounds == 0 ? HyParViewConfig.NEVER : MembershipNetwork.ROUND_NS * refreshRounds;
        int active = or(view, config.activeMax());
        OptionRange.between("--view", active, 2, SIZE_MAX);
        OptionRange.atLeast("--silence", or(silence, 0), 0);
        return new MembershipProtocol.HyParView(config.views(active, positive("--reserve", or(reserve, 6 * active)))
                .times(MembershipNetwork.ROUND_NS, ANSWER_NS, refreshNs)
                .silentPeriodsMax(or(silence, 0))
                .replaceDisconnected(replace == null || replace));
    }

    private MembershipProtocol cyclonKnobs() {
        rejectOtherOptions("cyclon", Set.of("--view", "--shuffle", "--contacts"));
        CyclonConfig config = cyclon();
        int size = positive("--view", or(view, config.viewMax()));
        int exchanged = or(shuffle, Math.min(size, config.shuffleLength()));
        OptionRange.between("--shuffle (at most --view)", exchanged, 1, size);
        return new MembershipProtocol.Cyclon(config.sizes(size, exchanged));
    }

    private MembershipProtocol seedsKnobs(int peers) {
        rejectOtherOptions("seeds", Set.of("--view", "--contacts"));
        if (or(contacts, 1) > SeedsConfig.DEFAULT.seedsMax()) {
            throw new IllegalArgumentException("with --protocol seeds, --contacts must be at most "
                    + SeedsConfig.DEFAULT.seedsMax() + ", not " + contacts);
        }
        int size = positive("--view", or(view, 20));
        if ((long) size * peers > SEEDS_ENTRIES_MAX) {
            throw new IllegalArgumentException("with --protocol seeds, --peers times --view must be at most "
                    + SEEDS_ENTRIES_MAX + ", not " + peers + " times " + size);
        }
        return new MembershipProtocol.Seeds(SeedsConfig.DEFAULT
                .viewMax(size)
                .times(ROUND, ROUND.multipliedBy(7).dividedBy(2)));
    }

    private MembershipProtocol swimKnobs(int peers) {
        rejectOtherOptions(
                "swim",
                Set.of(
                        "--helpers",
                        "--round-robin",
                        "--suspicion",
                        "--suspicion-factor",
                        "--lifeguard",
                        "--slow",
                        "--slow-rounds"));
        double failing = fail == null ? 0 : fail;
        if (peers > SWIM_PEERS_MAX || peers * failing * peers > SWIM_DEAD_MAX) {
            throw new IllegalArgumentException(
                    "swim stores the full membership at every peer, so it supports up to " + SWIM_PEERS_MAX
                            + " peers, and peers times failing peers up to " + SWIM_DEAD_MAX + ", not " + peers
                            + " with --fail "
                            + failing + "; lower --peers or --fail");
        }
        if (slowRounds != null && slow == null) {
            throw new IllegalArgumentException(
                    "--slow-rounds has no effect without --slow; add --slow with a fraction such as 0.1,"
                            + " or leave out --slow-rounds");
        }
        if (Boolean.FALSE.equals(suspicion) && (suspicionFactor != null || Boolean.TRUE.equals(lifeguard))) {
            throw new IllegalArgumentException(
                    "--suspicion-factor and --lifeguard have no effect with --suspicion off; leave them"
                            + " out, or use --suspicion on");
        }
        SwimConfig config = swim();
        OptionRange.atLeast("--helpers", or(helpers, config.helpers()), 0);
        OptionRange.atLeast("--suspicion-factor", or(suspicionFactor, config.suspicionFactor()), 1);
        return new MembershipProtocol.Swim(
                config.probes(or(helpers, config.helpers()), roundRobin == null || roundRobin)
                        .suspicion(
                                suspicion == null || suspicion,
                                or(suspicionFactor, config.suspicionFactor()),
                                Boolean.TRUE.equals(lifeguard) ? Lifeguard.ON : Lifeguard.OFF));
    }

    /** Rejects options that do not apply to this protocol, because the user would assume that they had an effect. */
    private void rejectOtherOptions(String protocol, Set<String> allowed) {
        for (String knob : givenOptions()) {
            if (!allowed.contains(knob)) {
                throw new IllegalArgumentException(knob + " is not an option of " + protocol + ", whose options are "
                        + String.join(", ", new TreeSet<>(allowed)));
            }
        }
    }

    private Set<String> givenOptions() {
        Map<String, @Nullable Object> knobs = new LinkedHashMap<>();
        knobs.put("--contacts", contacts);
        knobs.put("--view", view);
        knobs.put("--reserve", reserve);
        knobs.put("--shuffle", shuffle);
        knobs.put("--replace", replace);
        knobs.put("--refresh", refresh);
        knobs.put("--silence", silence);
        knobs.put("--helpers", helpers);
        knobs.put("--round-robin", roundRobin);
        knobs.put("--suspicion", suspicion);
        knobs.put("--suspicion-factor", suspicionFactor);
        knobs.put("--lifeguard", lifeguard);
        knobs.put("--slow", slow);
        knobs.put("--slow-rounds", slowRounds);
        knobs.values().removeIf(value -> value == null);
        return knobs.keySet();
    }

    private static int or(@Nullable Integer knob, int otherwise) {
        return knob == null ? otherwise : knob;
    }

    private static int positive(String knob, int value) {
        OptionRange.between(knob, value, 1, SIZE_MAX);
        return value;
    }
}
