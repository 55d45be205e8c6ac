package dev.starling.overlay.reputation;

import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.internal.core.overlay.OverlayInput;
import dev.starling.internal.core.overlay.OverlayOutput;
import java.util.Map;
import java.util.TreeMap;

/**
 * The state machine of a peer that computes its global trust value with EigenTrust. Rounds must start at the same time
 * on all peers. The package documentation gives the formula.
 */
public final class EigenTrustMachine
        implements Machine<OverlayInput<TrustMessage, TrustCommand>, OverlayOutput<TrustMessage, TrustEvent>> {
    private final TrustConfig config;
    private final int self;
    /** The number of good minus bad transactions, by peer. */
    private final Map<Integer, Integer> balance = new TreeMap<>();

    private double trust;
    private double received;
    private int round;
    private long nextNs = Env.NEVER;

    /** Creates a peer without ratings. */
    public EigenTrustMachine(TrustConfig config, int self) {
        this.config = config;
        this.self = self;
        trust = config.prior(self);
    }

    /** Returns this peer's global trust value. The values of all peers sum to 1. */
    public double trust() {
        return trust;
    }

    @Override
    public long deadlineNs() {
        return nextNs;
    }

    @Override
    public void handle(
            OverlayInput<TrustMessage, TrustCommand> input, Env<? super OverlayOutput<TrustMessage, TrustEvent>> env) {
        switch (input) {
            case OverlayInput.Command<TrustMessage, TrustCommand> in -> {
                switch (in.command()) {
                    case TrustCommand.Rated c -> {
                        if (c.peer() != self && (balance.containsKey(c.peer()) || balance.size() < config.ratedMax())) {
                            balance.merge(c.peer(), c.good() - c.bad(), Integer::sum);
                        }
                    }
                    case TrustCommand.Begin c -> {
                        trust = config.prior(self);
                        round = 0;
                        received = 0;
                        share(env);
                    }
                }
            }
            case OverlayInput.Received<TrustMessage, TrustCommand> in -> {
                // Ignore a share that belongs to another round or is outside the range 0 to 1.
                if (in.message() instanceof TrustMessage.Share share
                        && share.round() == round
                        && share.value() >= 0
                        && share.value() <= 1) {
                    received += share.value();
                }
            }
            case OverlayInput.Tick<TrustMessage, TrustCommand> in -> {
                if (env.nowNs() >= nextNs) {
                    endRound(env);
                }
            }
            case OverlayInput.LinkUp<TrustMessage, TrustCommand> in -> {}
            case OverlayInput.LinkDown<TrustMessage, TrustCommand> in -> {}
        }
    }

    private void endRound(Env<? super OverlayOutput<TrustMessage, TrustEvent>> env) {
        trust = (1 - config.weight()) * received + config.weight() * config.prior(self);
        received = 0;
        env.out(new OverlayOutput.Notify<>(new TrustEvent(round, trust)));
        if (round < config.rounds()) {
            share(env);
        } else {
            nextNs = Env.NEVER;
        }
    }

    /**
     * Distributes this peer's trust to the peers that it rates positively, in proportion to their ratings, or to the
     * pre-trusted peers if there are no such ratings.
     */
    private void share(Env<? super OverlayOutput<TrustMessage, TrustEvent>> env) {
        round++;
        nextNs = env.nowNs() + config.every().toNanos();
        long sum =
                balance.values().stream().filter(n -> n > 0).mapToLong(n -> n).sum();
        if (sum > 0) {
            balance.forEach((peer, n) -> {
                if (n > 0) {
                    env.out(new OverlayOutput.Send<>(peer, new TrustMessage.Share(round, trust * n / sum)));
                }
            });
            return;
        }
        for (int peer = 0; peer < config.peers() && trust > 0; peer++) {
            if (config.prior(peer) > 0 && peer != self) {
                env.out(new OverlayOutput.Send<>(peer, new TrustMessage.Share(round, trust * config.prior(peer))));
            }
        }
        received += trust * config.prior(self);
    }
}
