package dev.starling.internal.torrent.tracker;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Env;
import dev.starling.core.Machine;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Schedules announces: one tracker of each tier is enough (BEP 12). If a tracker fails or is silent for a second, the next one of its tier
 * is asked, and the first answer counts.
 */
public final class Announcer implements Machine<Announcer.Input, Announcer.AnnounceRequest> {
    private static final int AGAIN_MIN_SECONDS = 60;
    private static final int AGAIN_MAX_SECONDS = 86_400;
    private static final int FAILED_SECONDS = 30;
    private static final int DOUBLINGS_MAX = 5;
    /** Each takes a socket, and memory for its answer. */
    private static final int AT_ONCE = 32;
    /** After this time a request stops holding up other trackers, although its answer is still welcome. */
    private static final long SILENT_NS = SECOND;
    /** The limit for all open requests, the silent ones included. */
    private static final int PENDING_MAX = 256;

    /** An input of the machine. */
    public sealed interface Input {
        /** Starts announcing. */
        record Start() implements Input {}

        record Answered(String tracker, int againSeconds) implements Input {}

        record Failed(String tracker) implements Input {}

        /** The download is complete. */
        record Completed() implements Input {}

        /** Announces the departure and stops. */
        record Stop() implements Input {}

        record Tick() implements Input {}
    }

    /** The machine's output: an announce to send. */
    public record AnnounceRequest(String tracker, Announce.Event event) {}

    /** A tier of equivalent trackers. The one that responded last comes first. */
    private static final class Tier {
        final List<String> trackers;
        /** The trackers whose answers are awaited. */
        final Set<String> pending = new HashSet<>();
        /** How many trackers were asked in this round. */
        int asked;

        int rounds;
        boolean started;
        /** The time at which the latest request counts as silent, or NEVER if there is none or it already does. */
        long silentNs = Env.NEVER;

        long nextNs;

        Tier(List<String> trackers) {
            this.trackers = trackers;
        }

        boolean hasNext() {
            return asked < trackers.size() && silentNs == Env.NEVER;
        }
    }

    private final List<Tier> tiers = new ArrayList<>();
    private boolean running;

    /**
     * Creates the scheduler.
     *
     * @param trackers the torrent's tracker tiers
     */
    public Announcer(List<List<String>> trackers) {
        trackers.forEach(tier -> tiers.add(new Tier(new ArrayList<>(tier))));
    }

    @Override
    public long deadlineNs() {
        long next = Env.NEVER;
        if (!running) {
            return next;
        }
        boolean hasRoom = room() > 0;
        for (Tier tier : tiers) {
            next = Math.min(next, hasRoom && tier.hasNext() ? tier.nextNs : tier.silentNs);
        }
        return next;
    }

    @Override
    public void handle(Input input, Env<? super AnnounceRequest> env) {
        switch (input) {
            case Input.Start unused -> {
                running = true;
                for (Tier tier : tiers) {
                    // Each tier is shuffled to spread the load (BEP 12).
                    for (int i = tier.trackers.size() - 1; i > 0; i--) {
                        int j = env.random().nextInt(i + 1);
                        String one = tier.trackers.get(i);
                        tier.trackers.set(i, tier.trackers.get(j));
                        tier.trackers.set(j, one);
                    }
                }
                announceDue(env);
            }
            case Input.Answered in -> tiers.forEach(tier -> answered(tier, in, env.nowNs()));
            case Input.Failed in -> tiers.forEach(tier -> failed(tier, in.tracker(), env));
            case Input.Completed unused -> sendEvent(Announce.Event.COMPLETED, env);
            case Input.Stop unused -> {
                running = false;
                sendEvent(Announce.Event.STOPPED, env);
            }
            case Input.Tick unused -> announceDue(env);
        }
    }

    /** Returns how many more requests may start now. */
    private long room() {
        long fresh = tiers.stream().filter(tier -> tier.silentNs != Env.NEVER).count();
        int pending = tiers.stream().mapToInt(tier -> tier.pending.size()).sum();
        return Math.max(0, Math.min(AT_ONCE - fresh, PENDING_MAX - pending));
    }

    /** Sends the announces that are due, the longest-waiting first. */
    private void announceDue(Env<? super AnnounceRequest> env) {
        for (Tier tier : tiers) {
            if (tier.silentNs <= env.nowNs()) {
                tier.silentNs = Env.NEVER;
            }
        }
        tiers.stream()
                .filter(tier -> running && tier.hasNext() && tier.nextNs <= env.nowNs())
                .sorted(Comparator.comparingLong(tier -> tier.nextNs))
                .limit(room())
                .toList()
                .forEach(tier -> announceToNext(tier, env));
    }

    private static void announceToNext(Tier tier, Env<? super AnnounceRequest> env) {
        Announce.Event event = tier.started && tier.asked == 0 ? Announce.Event.NONE : Announce.Event.STARTED;
        String tracker = tier.trackers.get(tier.asked++);
        tier.pending.add(tracker);
        tier.nextNs = env.nowNs();
        tier.silentNs = env.nowNs() + SILENT_NS;
        env.out(new AnnounceRequest(tracker, event));
    }

    /** Sends an event to a limited number of the trackers that know this peer. The others time it out. */
    private void sendEvent(Announce.Event event, Env<? super AnnounceRequest> env) {
        tiers.stream()
                .filter(tier -> tier.started)
                .limit(AT_ONCE)
                .forEach(tier -> env.out(new AnnounceRequest(tier.trackers.getFirst(), event)));
    }

    private static void answered(Tier tier, Input.Answered in, long nowNs) {
        if (tier.pending.contains(in.tracker())) {
            endRound(tier, nowNs + Math.clamp(in.againSeconds(), AGAIN_MIN_SECONDS, AGAIN_MAX_SECONDS) * SECOND);
            tier.started = true;
            tier.rounds = 0;
            tier.trackers.remove(in.tracker());
            tier.trackers.addFirst(in.tracker());
        }
    }

    private void failed(Tier tier, String tracker, Env<? super AnnounceRequest> env) {
        if (!running || !tier.pending.remove(tracker)) {
            return;
        }
        if (tier.asked < tier.trackers.size()) {
            announceToNext(tier, env);
        } else if (tier.pending.isEmpty()) {
            endRound(tier, env.nowNs() + ((FAILED_SECONDS * SECOND) << Math.min(tier.rounds, DOUBLINGS_MAX)));
            tier.rounds++;
        }
    }

    private static void endRound(Tier tier, long nextNs) {
        tier.pending.clear();
        tier.asked = 0;
        tier.silentNs = Env.NEVER;
        tier.nextNs = nextNs;
    }
}
