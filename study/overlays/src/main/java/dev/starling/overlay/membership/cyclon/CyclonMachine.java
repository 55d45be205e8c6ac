package dev.starling.overlay.membership.cyclon;

import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.internal.core.overlay.OverlayInput;
import dev.starling.internal.core.overlay.OverlayOutput;
import dev.starling.overlay.membership.MembershipCommand;
import dev.starling.overlay.membership.MembershipEvent;
import dev.starling.overlay.membership.cyclon.CyclonMessage.Join;
import dev.starling.overlay.membership.cyclon.CyclonMessage.Place;
import dev.starling.overlay.membership.cyclon.CyclonMessage.Shuffle;
import dev.starling.overlay.membership.cyclon.CyclonMessage.ShuffleReply;
import dev.starling.overlay.membership.cyclon.CyclonMessage.Walk;

/** The state machine of a Cyclon peer. The package documentation describes the protocol. */
public final class CyclonMachine
        implements Machine<
                OverlayInput<CyclonMessage, MembershipCommand>, OverlayOutput<CyclonMessage, MembershipEvent>> {
    private static final int NO_PEER = CyclonView.NO_PEER;
    private static final int[] NOTHING = {};

    private final CyclonConfig config;
    private final int self;
    private final CyclonView view;
    private boolean member;
    /** The peer through which this peer joined. It joins through it again if its view becomes empty. */
    private int contact = NO_PEER;

    private long nextPeriodNs = Env.NEVER;
    /** The target of the shuffle that awaits a reply. {@link #offered} holds the entries that were sent to it. */
    private int shuffleTarget = NO_PEER;

    private int[] offered = NOTHING;
    private int rejected;

    /** Creates a peer that has not joined yet. */
    public CyclonMachine(CyclonConfig config, int self) {
        this.config = config;
        this.self = self;
        view = new CyclonView(config.viewMax());
    }

    /** Returns the number of invalid messages received. */
    public int rejected() {
        return rejected;
    }

    /** Returns a copy of the peers in the view. */
    public int[] known() {
        return view.peers();
    }

    @Override
    public long deadlineNs() {
        return nextPeriodNs;
    }

    @Override
    public void handle(
            OverlayInput<CyclonMessage, MembershipCommand> input,
            Env<? super OverlayOutput<CyclonMessage, MembershipEvent>> env) {
        switch (input) {
            case OverlayInput.Received<CyclonMessage, MembershipCommand> in -> {
                if (member) {
                    received(in.from(), in.message(), env);
                }
            }
            case OverlayInput.Command<CyclonMessage, MembershipCommand> in -> {
                switch (in.command()) {
                    case MembershipCommand.Join join -> join(join.contact(), env);
                    case MembershipCommand.Leave leave -> leave(env);
                }
            }
            case OverlayInput.Tick<CyclonMessage, MembershipCommand> in -> tick(env);
            case OverlayInput.LinkDown<CyclonMessage, MembershipCommand> in -> {
                int index = view.indexOf(in.peer());
                if (index >= 0) {
                    remove(index, true, env);
                }
            }
            case OverlayInput.LinkUp<CyclonMessage, MembershipCommand> in -> {}
        }
    }

    private void join(int through, Env<? super OverlayOutput<CyclonMessage, MembershipEvent>> env) {
        if (!member) {
            member = true;
            nextPeriodNs = env.nowNs() + 1 + env.random().nextLong(config.periodNs());
        }
        if (through != self) {
            contact = through;
            addEntry(through, 0, NOTHING, env);
            send(through, new Join(), env);
        }
    }

    /** Leaves without notifying other peers. Their entries for this peer age and drop out. */
    private void leave(Env<? super OverlayOutput<CyclonMessage, MembershipEvent>> env) {
        while (view.size() > 0) {
            remove(0, false, env);
        }
        member = false;
        nextPeriodNs = Env.NEVER;
        shuffleTarget = NO_PEER;
    }

    private void received(
            int from, CyclonMessage message, Env<? super OverlayOutput<CyclonMessage, MembershipEvent>> env) {
        switch (message) {
            case Join join -> {
                // Start one walk per view slot. Each walk hands one entry to the new peer and replaces it with the new
                // peer.
                Walk walk = new Walk(from, config.walk());
                for (int i = 0; i < config.viewMax(); i++) {
                    walk(walk, env);
                }
            }
            case Walk walk -> {
                if (walk.ttl() < 0 || walk.ttl() >= config.walk() || walk.peer() < 0) {
                    rejected++;
                } else if (walk.peer() != self) {
                    walk(walk, env);
                }
            }
            case Place place -> {
                if (place.age() < 0 || place.peer() < 0) {
                    rejected++;
                } else if (!view.full()) {
                    addEntry(place.peer(), place.age(), NOTHING, env);
                }
            }
            case Shuffle shuffle -> onShuffle(from, shuffle, env);
            case ShuffleReply reply -> {
                if (malformed(reply.peers(), reply.ages())) {
                    rejected++;
                } else if (from == shuffleTarget) {
                    shuffleTarget = NO_PEER;
                    addEntries(reply.peers(), reply.ages(), offered, env);
                    offered = NOTHING;
                }
            }
        }
    }

    private void walk(Walk walk, Env<? super OverlayOutput<CyclonMessage, MembershipEvent>> env) {
        if (walk.ttl() > 0 && view.size() > 0) {
            int next = view.peer(env.random().nextInt(view.size()));
            if (next != walk.peer()) {
                send(next, new Walk(walk.peer(), walk.ttl() - 1), env);
                return;
            }
        }
        if (view.indexOf(walk.peer()) >= 0) {
            return;
        }
        if (!view.full()) {
            addEntry(walk.peer(), 0, NOTHING, env);
            send(walk.peer(), new Place(self, 0), env);
            return;
        }
        int sent = env.random().nextInt(view.size());
        send(walk.peer(), new Place(view.peer(sent), view.age(sent)), env);
        remove(sent, false, env);
        addEntry(walk.peer(), 0, NOTHING, env);
    }

    private void tick(Env<? super OverlayOutput<CyclonMessage, MembershipEvent>> env) {
        if (env.nowNs() < nextPeriodNs) {
            return;
        }
        nextPeriodNs = env.nowNs() + config.periodNs();
        if (shuffleTarget != NO_PEER) {
            // The target left the view when the shuffle began. The entries offered to it stay in the view.
            env.out(new OverlayOutput.Notify<>(new MembershipEvent.Down(shuffleTarget, true)));
            shuffleTarget = NO_PEER;
        }
        if (view.size() == 0) {
            if (contact != NO_PEER) {
                join(contact, env);
            }
            return;
        }
        view.incrementAges();
        int oldest = view.oldest();
        shuffleTarget = view.peer(oldest);
        remove(oldest, false, env);
        int count = Math.min(config.shuffleLength() - 1, view.size());
        view.drawToFront(count, env.random());
        int[] peers = new int[count + 1];
        int[] ages = new int[count + 1];
        copyFront(count, peers, ages);
        peers[count] = self;
        offered = peers;
        send(shuffleTarget, new Shuffle(peers, ages), env);
    }

    private void copyFront(int count, int[] peers, int[] ages) {
        for (int i = 0; i < count; i++) {
            peers[i] = view.peer(i);
            ages[i] = view.age(i);
        }
    }

    private boolean malformed(int[] peers, int[] ages) {
        if (peers.length > config.shuffleLength() || ages.length != peers.length) {
            return true;
        }
        for (int i = 0; i < peers.length; i++) {
            if (peers[i] < 0 || ages[i] < 0) {
                return true;
            }
        }
        return false;
    }

    private void onShuffle(int from, Shuffle shuffle, Env<? super OverlayOutput<CyclonMessage, MembershipEvent>> env) {
        if (malformed(shuffle.peers(), shuffle.ages())) {
            rejected++;
            return;
        }
        int count = Math.min(config.shuffleLength(), view.size());
        view.drawToFront(count, env.random());
        int[] peers = new int[count];
        int[] ages = new int[count];
        copyFront(count, peers, ages);
        send(from, new ShuffleReply(peers, ages), env);
        addEntries(shuffle.peers(), shuffle.ages(), peers, env);
    }

    private void addEntries(
            int[] peers, int[] ages, int[] sent, Env<? super OverlayOutput<CyclonMessage, MembershipEvent>> env) {
        for (int i = 0; i < peers.length; i++) {
            addEntry(peers[i], ages[i], sent, env);
        }
    }

    /** Adds an entry to an empty slot, or in place of one of the entries that were sent. */
    private void addEntry(
            int peer, int age, int[] sent, Env<? super OverlayOutput<CyclonMessage, MembershipEvent>> env) {
        if (peer == self || view.indexOf(peer) >= 0) {
            return;
        }
        for (int i = 0; view.full() && i < sent.length; i++) {
            int index = view.indexOf(sent[i]);
            if (index >= 0) {
                remove(index, false, env);
            }
        }
        if (!view.full()) {
            view.add(peer, age);
            env.out(new OverlayOutput.Notify<>(new MembershipEvent.Up(peer)));
        }
    }

    private void remove(int index, boolean failed, Env<? super OverlayOutput<CyclonMessage, MembershipEvent>> env) {
        int peer = view.peer(index);
        view.removeAt(index);
        env.out(new OverlayOutput.Notify<>(new MembershipEvent.Down(peer, failed)));
    }

    private static void send(
            int to, CyclonMessage message, Env<? super OverlayOutput<CyclonMessage, MembershipEvent>> env) {
        env.out(new OverlayOutput.Send<>(to, message));
    }
}
