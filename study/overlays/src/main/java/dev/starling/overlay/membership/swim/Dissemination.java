package dev.starling.overlay.membership.swim;

import dev.starling.core.Env;
import dev.starling.internal.core.overlay.OverlayOutput;
import dev.starling.overlay.membership.MembershipEvent;
import dev.starling.overlay.membership.swim.SwimMessage.Status;
import dev.starling.overlay.membership.swim.SwimMessage.Update;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;

/**
 * SWIM's dissemination component. It applies membership updates to the local member list, runs the suspicion timeouts,
 * and queues updates for piggybacking.
 */
final class Dissemination {
    private final SwimConfig config;
    private final int self;
    final MemberList members;
    private final UpdateQueue updates;
    /** The local member's incarnation number. */
    private long incarnation;
    /** The time at which the earliest suspicion times out. */
    private long suspicionDueNs = Env.NEVER;

    int rejected;
    /** The number of times that this member has refuted a suspicion or a report of its death. */
    int refuted;

    Dissemination(SwimConfig config, int self, int known) {
        this.config = config;
        this.self = self;
        members = new MemberList(self, known);
        updates = new UpdateQueue(config.queueMax());
    }

    long suspicionDueNs() {
        return suspicionDueNs;
    }

    long incarnation() {
        return incarnation;
    }

    /** Raises the incarnation number on joining, which overrides all updates about an earlier run. */
    void raiseIncarnation(long newIncarnation) {
        incarnation = Math.max(incarnation, newIncarnation);
    }

    /** Returns the updates to piggyback on a message to the given member. */
    Update[] updatesFor(int to) {
        Update first = null;
        MemberState member = members.changed(to);
        if (member != null && needsOwnStatusFirst(member)) {
            first = toUpdate(member);
        }
        return updates.take(config.updatesMax(), config.transmissions(members.living()), first);
    }

    /**
     * Returns whether a message to the member must start with the update about that member. This applies to a suspect
     * under the buddy system, and always to a dead member, which is pinged for this purpose.
     */
    private boolean needsOwnStatusFirst(MemberState member) {
        return member.status == Status.DEAD
                || (member.status == Status.SUSPECT && config.lifeguard().buddy());
    }

    private Update toUpdate(MemberState member) {
        int by = switch (member.status) {
            case ALIVE -> member.peer;
            case SUSPECT -> member.suspectedBy[0];
            case DEAD -> self;
        };
        return new Update(member.peer, member.status, member.incarnation, by);
    }

    /** Returns the state of all known members, for a joining member. */
    Update[] all() {
        ArrayList<Update> all = new ArrayList<>(members.living());
        for (int peer = 0; peer < members.idBound(); peer++) {
            MemberState member = members.changed(peer);
            if (peer == self) {
                all.add(new Update(self, Status.ALIVE, incarnation, self));
            } else if (member != null) {
                all.add(toUpdate(member));
            } else if (members.isKnown(peer)) {
                all.add(new Update(peer, Status.ALIVE, 0, peer));
            }
        }
        return all.toArray(Update[]::new);
    }

    void applyAll(Update[] received, Env<? super OverlayOutput<SwimMessage, MembershipEvent>> env) {
        for (Update update : received) {
            apply(update, env);
        }
    }

    void apply(Update update, Env<? super OverlayOutput<SwimMessage, MembershipEvent>> env) {
        int peer = update.member();
        if (peer < 0
                || peer >= config.membersMax()
                || update.incarnation() < 0
                || update.incarnation() == Long.MAX_VALUE) {
            rejected++;
        } else if (peer == self) {
            refute(update);
        } else if (members.isKnown(peer)) {
            compare(update, env);
        } else if (update.status() != Status.DEAD) {
            members.entry(peer).incarnation = update.incarnation();
            env.out(new OverlayOutput.Notify<>(new MembershipEvent.Up(peer)));
            if (update.status() == Status.SUSPECT) {
                accept(update, env);
            } else {
                updates.add(update);
            }
        }
    }

    /** Refutes a suspicion or death of the local member. Only the member itself raises its incarnation. */
    private void refute(Update update) {
        if (update.status() != Status.ALIVE && update.incarnation() >= incarnation && update.by() != self) {
            incarnation = update.incarnation() + 1;
            refuted++;
            updates.add(new Update(self, Status.ALIVE, incarnation, self));
        }
    }

    private void compare(Update update, Env<? super OverlayOutput<SwimMessage, MembershipEvent>> env) {
        Status before = members.status(update.member());
        long old = members.incarnation(update.member());
        boolean overrides = switch (update.status()) {
            case ALIVE -> update.incarnation() > old;
            case SUSPECT -> before == Status.ALIVE ? update.incarnation() >= old : update.incarnation() > old;
            case DEAD -> before != Status.DEAD && update.incarnation() >= old;
        };
        // A later suspicion does not revive a dead member; only an update from the member itself does.
        if (overrides && !(before == Status.DEAD && update.status() == Status.SUSPECT)) {
            accept(update, env);
        } else if (update.status() == Status.SUSPECT && before == Status.SUSPECT && update.incarnation() == old) {
            confirm(update);
        }
    }

    private void accept(Update update, Env<? super OverlayOutput<SwimMessage, MembershipEvent>> env) {
        MemberState member = members.entry(update.member());
        Status before = member.status;
        member.apply(update);
        members.onStatusChange(member, before);
        updates.add(update);
        switch (update.status()) {
            case ALIVE -> {
                if (before == Status.DEAD) {
                    env.out(new OverlayOutput.Notify<>(new MembershipEvent.Up(member.peer)));
                }
            }
            case SUSPECT -> {
                member.suspectedNs = env.nowNs();
                member.confirmedBy(update.by());
                member.dueNs = env.nowNs() + config.suspicionNs(members.living(), 0);
                if (before != Status.SUSPECT) {
                    env.out(new OverlayOutput.Notify<>(new MembershipEvent.Suspected(member.peer)));
                }
            }
            case DEAD ->
                env.out(new OverlayOutput.Notify<>(
                        new MembershipEvent.Down(member.peer, update.by() != update.member())));
        }
        schedule();
    }

    /**
     * Counts an independent confirmation of a suspicion. The first few confirmations shorten the timeout and are
     * disseminated.
     */
    private void confirm(Update update) {
        MemberState member = members.entry(update.member());
        int confirmations = member.suspectedBy.length;
        if (confirmations <= config.lifeguard().confirmationsMax() && !member.suspectedBy(update.by())) {
            member.confirmedBy(update.by());
            member.dueNs = member.suspectedNs + config.suspicionNs(members.living(), confirmations);
            updates.add(update);
            schedule();
        }
    }

    /** Handles a failed probe by suspecting the member or, if suspicion is disabled, declaring it dead. */
    void onProbeFailed(int peer, Env<? super OverlayOutput<SwimMessage, MembershipEvent>> env) {
        if (members.isLive(peer)) {
            Status status = config.suspicion() ? Status.SUSPECT : Status.DEAD;
            apply(new Update(peer, status, members.incarnation(peer), self), env);
        }
    }

    /** Declares the suspects dead whose suspicion has timed out. */
    void expire(Env<? super OverlayOutput<SwimMessage, MembershipEvent>> env) {
        if (suspicionDueNs > env.nowNs()) {
            return;
        }
        for (MemberState member : members.suspects.toArray(MemberState[]::new)) {
            if (member.dueNs <= env.nowNs()) {
                accept(new Update(member.peer, Status.DEAD, member.incarnation, self), env);
            }
        }
    }

    /** Extends all suspicion timeouts by the given time. */
    void postpone(long ns) {
        for (MemberState member : members.suspects) {
            member.suspectedNs += ns;
            member.dueNs += ns;
        }
        schedule();
    }

    /** Returns the update that announces the local member's departure. */
    Update leaveUpdate() {
        return new Update(self, Status.DEAD, incarnation, self);
    }

    /** Returns a random dead member, or null if no member is dead. */
    @Nullable
    MemberState randomDead(Env<? super OverlayOutput<SwimMessage, MembershipEvent>> env) {
        return members.dead.isEmpty() ? null : members.dead.get(env.random().nextInt(members.dead.size()));
    }

    private void schedule() {
        long due = Env.NEVER;
        for (MemberState member : members.suspects) {
            due = Math.min(due, member.dueNs);
        }
        suspicionDueNs = due;
    }
}
