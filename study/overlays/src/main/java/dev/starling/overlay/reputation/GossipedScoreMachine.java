package dev.starling.overlay.reputation;

import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.internal.core.overlay.OverlayInput;
import dev.starling.internal.core.overlay.OverlayOutput;
import dev.starling.overlay.epidemic.View;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * The state machine of a peer that gossips its transaction counts to random peers and trusts their reports. Only the
 * latest report of each reporter about each subject counts.
 */
public final class GossipedScoreMachine
        implements Machine<OverlayInput<TrustMessage, TrustCommand>, OverlayOutput<TrustMessage, TrustEvent>> {
    private static final int FANOUT = 5;
    /** The cap on each count in a received report, which limits the influence of one reporter. */
    private static final int COUNT_MAX = 20;

    private record Counts(int good, int bad) {}

    private final TrustConfig config;
    private final int self;
    private final View view;
    private final Map<Integer, Counts> own = new TreeMap<>();
    /** The received reports, by subject and then by reporter. */
    private final Map<Integer, Map<Integer, Counts>> reports = new TreeMap<>();

    /** Creates a peer without ratings. */
    public GossipedScoreMachine(TrustConfig config, int self, View view) {
        this.config = config;
        this.self = self;
        this.view = view;
    }

    /**
     * Returns the estimated probability that a transaction with the peer goes well, by Laplace's rule of succession
     * over local and reported counts. Without data the result is 0.5.
     */
    public double score(int peer) {
        Counts mine = own.getOrDefault(peer, new Counts(0, 0));
        double good = mine.good() + 1.0;
        double all = mine.good() + mine.bad() + 2.0;
        for (Counts counts : reports.getOrDefault(peer, Map.of()).values()) {
            good += counts.good();
            all += counts.good() + counts.bad();
        }
        return good / all;
    }

    @Override
    public void handle(
            OverlayInput<TrustMessage, TrustCommand> input, Env<? super OverlayOutput<TrustMessage, TrustEvent>> env) {
        switch (input) {
            case OverlayInput.Command<TrustMessage, TrustCommand> in -> {
                switch (in.command()) {
                    case TrustCommand.Rated c -> {
                        if (c.peer() != self && (own.containsKey(c.peer()) || own.size() < config.ratedMax())) {
                            own.merge(
                                    c.peer(),
                                    new Counts(c.good(), c.bad()),
                                    (one, two) -> new Counts(one.good() + two.good(), one.bad() + two.bad()));
                        }
                    }
                    case TrustCommand.Begin c -> sendReports(env);
                }
            }
            case OverlayInput.Received<TrustMessage, TrustCommand> in -> {
                if (in.message() instanceof TrustMessage.Report report) {
                    onReport(report);
                }
            }
            case OverlayInput.Tick<TrustMessage, TrustCommand> in -> {}
            case OverlayInput.LinkUp<TrustMessage, TrustCommand> in -> {}
            case OverlayInput.LinkDown<TrustMessage, TrustCommand> in -> {}
        }
    }

    private void sendReports(Env<? super OverlayOutput<TrustMessage, TrustEvent>> env) {
        for (int i = 0; i < FANOUT; i++) {
            int to = view.draw(env.random());
            own.forEach((subject, counts) -> {
                if (to != View.NOBODY && to != subject) {
                    env.out(new OverlayOutput.Send<>(
                            to, new TrustMessage.Report(self, subject, counts.good(), counts.bad())));
                }
            });
        }
    }

    private void onReport(TrustMessage.Report report) {
        boolean valid = report.good() >= 0 && report.bad() >= 0 && report.reporter() != report.subject();
        if (!valid || (reports.size() >= config.ratedMax() && !reports.containsKey(report.subject()))) {
            return;
        }
        Map<Integer, Counts> of = reports.computeIfAbsent(report.subject(), none -> new LinkedHashMap<>());
        if (of.size() < config.peers() || of.containsKey(report.reporter())) {
            int good = Math.min(COUNT_MAX, report.good());
            of.put(report.reporter(), new Counts(good, Math.min(COUNT_MAX, report.bad())));
        }
    }
}
