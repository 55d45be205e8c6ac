package dev.starling.bittorrent.tracker;

import dev.starling.core.Env;
import dev.starling.core.Machine;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Which tracker is told what, and when: one of each tier, the next one where it does not answer (BEP 12). */
public final class Announcer implements Machine<Announcer.Input, Announcer.Ask> {
    private static final long SECOND = 1_000_000_000L;
    private static final int AGAIN_MIN_SECONDS = 60;
    private static final int AGAIN_MAX_SECONDS = 86_400;
    private static final int FAILED_SECONDS = 30;
    private static final int DOUBLINGS_MAX = 5;
    /** Each takes a socket, and memory for its answer. */
    private static final int AT_ONCE = 32;

    /** What it is told. */
    public sealed interface Input {
        /** Begins. */
        record Start() implements Input {}

        record Answered(String tracker, int againSeconds) implements Input {}

        record Failed(String tracker) implements Input {}

        /** All pieces are there. */
        record Completed() implements Input {}

        /** Says goodbye; nothing is asked afterwards. */
        record Stop() implements Input {}

        record Tick() implements Input {}
    }

    /** What it wants. */
    public record Ask(String tracker, Announce.Event event) {}

    /** Trackers of which one is enough, that which answered last in front. */
    private static final class Tier {
        final List<String> trackers;
        int at;
        int rounds;
        boolean started;
        boolean asking;
        long nextNs;

        Tier(List<String> trackers) {
            this.trackers = trackers;
        }
    }

    private final List<Tier> tiers = new ArrayList<>();
    private boolean running;

    /** @param trackers tiers as a torrent names them */
    public Announcer(List<List<String>> trackers) {
        trackers.forEach(tier -> tiers.add(new Tier(new ArrayList<>(tier))));
    }

    @Override
    public long deadlineNs() {
        long next = Env.NEVER;
        if (asking() >= AT_ONCE) {
            return next;
        }
        for (Tier tier : tiers) {
            next = running && !tier.asking ? Math.min(next, tier.nextNs) : next;
        }
        return next;
    }

    @Override
    public void handle(Input input, Env<? super Ask> env) {
        switch (input) {
            case Input.Start _ -> {
                running = true;
                for (Tier tier : tiers) {
                    // So that not all peers of a torrent burden the same one.
                    for (int i = tier.trackers.size() - 1; i > 0; i--) {
                        int j = env.random().nextInt(i + 1);
                        String one = tier.trackers.get(i);
                        tier.trackers.set(i, tier.trackers.get(j));
                        tier.trackers.set(j, one);
                    }
                }
                askDue(env);
            }
            case Input.Answered in -> tiers.forEach(tier -> answered(tier, in, env.nowNs()));
            case Input.Failed in -> tiers.forEach(tier -> failed(tier, in.tracker(), env));
            case Input.Completed _ -> tell(Announce.Event.COMPLETED, env);
            case Input.Stop _ -> {
                running = false;
                tell(Announce.Event.STOPPED, env);
            }
            case Input.Tick _ -> askDue(env);
        }
    }

    private long asking() {
        return tiers.stream().filter(tier -> tier.asking).count();
    }

    /** Those first that have waited longest. */
    private void askDue(Env<? super Ask> env) {
        tiers.stream()
                .filter(tier -> running && !tier.asking && tier.nextNs <= env.nowNs())
                .sorted(Comparator.comparingLong(tier -> tier.nextNs))
                .limit(AT_ONCE - asking())
                .toList()
                .forEach(tier -> ask(tier, tier.started ? Announce.Event.NONE : Announce.Event.STARTED, env));
    }

    private static void ask(Tier tier, Announce.Event event, Env<? super Ask> env) {
        tier.asking = true;
        env.out(new Ask(tier.trackers.get(tier.at), event));
    }

    /** To the first of those who know of us; the others notice by themselves. */
    private void tell(Announce.Event event, Env<? super Ask> env) {
        tiers.stream()
                .filter(tier -> tier.started)
                .limit(AT_ONCE)
                .forEach(tier -> env.out(new Ask(tier.trackers.get(tier.at), event)));
    }

    private static void answered(Tier tier, Input.Answered in, long nowNs) {
        if (tier.trackers.get(tier.at).equals(in.tracker())) {
            tier.asking = false;
            tier.started = true;
            tier.rounds = 0;
            tier.nextNs = nowNs + Math.clamp(in.againSeconds(), AGAIN_MIN_SECONDS, AGAIN_MAX_SECONDS) * SECOND;
            tier.trackers.remove(tier.at);
            tier.trackers.addFirst(in.tracker());
            tier.at = 0;
        }
    }

    private void failed(Tier tier, String tracker, Env<? super Ask> env) {
        if (!tier.trackers.get(tier.at).equals(tracker) || !running || !tier.asking) {
            return;
        }
        tier.at = (tier.at + 1) % tier.trackers.size();
        if (tier.at != 0) {
            ask(tier, Announce.Event.STARTED, env);
            return;
        }
        tier.asking = false;
        tier.nextNs = env.nowNs() + ((FAILED_SECONDS * SECOND) << Math.min(tier.rounds, DOUBLINGS_MAX));
        tier.rounds++;
    }
}
