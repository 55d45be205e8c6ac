package dev.starling.overlay.tree.plumtree;

import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.internal.core.overlay.OverlayInput;
import dev.starling.internal.core.overlay.OverlayOutput;
import dev.starling.overlay.epidemic.Delivered;
import dev.starling.overlay.epidemic.Item;
import dev.starling.overlay.epidemic.Publish;
import dev.starling.overlay.epidemic.SeenIds;
import dev.starling.overlay.tree.plumtree.PlumtreeMessage.Gossip;
import dev.starling.overlay.tree.plumtree.PlumtreeMessage.Graft;
import dev.starling.overlay.tree.plumtree.PlumtreeMessage.IHave;
import dev.starling.overlay.tree.plumtree.PlumtreeMessage.Prune;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The state machine of a Plumtree peer. The package documentation describes the protocol. */
public final class PlumtreeMachine
        implements Machine<OverlayInput<PlumtreeMessage, Publish>, OverlayOutput<PlumtreeMessage, Delivered>> {
    private static final int NO_PEER = -1;

    /** A broadcast is taken to be in progress for this many times {@code graftAfterNs}. */
    private static final int RECENT_GRAFT_DELAYS = 10;

    private final PlumtreeConfig config;
    private final List<NeighbourLink> links;
    private final SeenIds seen;
    /** The stored items, oldest first. */
    private final ArrayDeque<StoredItem> stored = new ArrayDeque<>(2);

    private final List<MissingItem> missing = new ArrayList<>(0);
    /**
     * The ids of the next IHAVE batch for the lazy neighbours. The next two fields hold their hop counts and the
     * batch's deadline.
     */
    private long[] announcements = {};

    private int[] announcedHops = {};

    private long announceNs = Env.NEVER;
    private int rejected;

    /**
     * Creates a peer.
     *
     * @param neighbours the peers whose links are up from the start; all begin as eager
     */
    public PlumtreeMachine(PlumtreeConfig config, int... neighbours) {
        this.config = config;
        seen = new SeenIds(config.seenMax());
        links = new ArrayList<>(neighbours.length);
        for (int peer : neighbours) {
            up(peer);
        }
    }

    /** Returns the number of invalid messages received. */
    public int rejected() {
        return rejected;
    }

    /** Returns whether the link to the peer is eager, so that items are pushed to it. */
    public boolean isEager(int peer) {
        NeighbourLink link = find(peer);
        return link != null && link.eager;
    }

    @Override
    public long deadlineNs() {
        long deadline = announceNs;
        for (MissingItem one : missing) {
            deadline = Math.min(deadline, one.graftDueNs);
        }
        return deadline;
    }

    @Override
    public void handle(
            OverlayInput<PlumtreeMessage, Publish> input, Env<? super OverlayOutput<PlumtreeMessage, Delivered>> env) {
        switch (input) {
            case OverlayInput.Received<PlumtreeMessage, Publish> in -> {
                NeighbourLink link = find(in.from());
                if (link == null) {
                    rejected++;
                } else {
                    received(link, in.message(), env);
                }
            }
            case OverlayInput.Command<PlumtreeMessage, Publish> in -> {
                Item item = in.command().item();
                if (seen.add(item.id())) {
                    spread(item, 0, NO_PEER, env);
                }
            }
            case OverlayInput.LinkUp<PlumtreeMessage, Publish> in -> {
                if (up(in.peer())) {
                    announceRecent(in.peer(), env);
                }
            }
            case OverlayInput.LinkDown<PlumtreeMessage, Publish> in -> down(in.peer());
            case OverlayInput.Tick<PlumtreeMessage, Publish> in -> tick(env);
        }
    }

    private @Nullable NeighbourLink find(int peer) {
        for (NeighbourLink link : links) {
            if (link.peer == peer) {
                return link;
            }
        }
        return null;
    }

    /** Returns whether the link is new. */
    private boolean up(int peer) {
        return find(peer) == null && links.size() < config.neighboursMax() && links.add(new NeighbourLink(peer));
    }

    /** A peer that changes its neighbours during a broadcast may get the item from neither the old nor the new ones. */
    private void announceRecent(int peer, Env<? super OverlayOutput<PlumtreeMessage, Delivered>> env) {
        List<Gossip> recent = stored.reversed().stream()
                .takeWhile(one -> (env.nowNs() - one.storedNs) / RECENT_GRAFT_DELAYS < config.graftAfterNs())
                .limit(config.idsMax())
                .map(one -> one.copy)
                .toList()
                .reversed();
        if (!recent.isEmpty()) {
            long[] ids = recent.stream().mapToLong(copy -> copy.item().id()).toArray();
            int[] hops = recent.stream().mapToInt(Gossip::hops).toArray();
            env.out(new OverlayOutput.Send<>(peer, new IHave(ids, hops)));
        }
    }

    private void down(int peer) {
        links.removeIf(link -> link.peer == peer);
        for (MissingItem one : missing) {
            one.removeAnnouncer(peer);
        }
    }

    private void received(
            NeighbourLink link, PlumtreeMessage message, Env<? super OverlayOutput<PlumtreeMessage, Delivered>> env) {
        switch (message) {
            case Gossip gossip -> gossip(link, gossip, env);
            case IHave have -> onIHave(link, have, env);
            case Graft graft -> graft(link, graft, env);
            case Prune prune -> {
                if (prune.grafts() >= link.grafts) {
                    link.eager = false;
                }
            }
        }
    }

    private void gossip(NeighbourLink link, Gossip gossip, Env<? super OverlayOutput<PlumtreeMessage, Delivered>> env) {
        if (gossip.hops() < 1) {
            rejected++;
            return;
        }
        long id = gossip.item().id();
        if (!seen.add(id)) {
            link.eager = false;
            env.out(new OverlayOutput.Send<>(link.peer, new Prune(link.grafts)));
            return;
        }
        MissingItem awaited = findMissing(id);
        missing.remove(awaited);
        link.eager = true;
        spread(gossip.item(), gossip.hops(), link.peer, env);
        if (awaited != null && awaited.shortest != null) {
            NeighbourLink shorter = find(awaited.shortest);
            if (shorter != null) {
                optimize(shorter, id, awaited.hops, env);
            }
        }
    }

    /** Delivers an item, pushes it on the eager links and queues its announcement for the lazy ones. */
    private void spread(Item item, int hops, int except, Env<? super OverlayOutput<PlumtreeMessage, Delivered>> env) {
        env.out(new OverlayOutput.Notify<>(new Delivered(item, hops)));
        Gossip copy = new Gossip(item, hops + 1);
        if (stored.size() == config.itemsMax()) {
            stored.remove();
        }
        stored.add(new StoredItem(copy, except, env.nowNs()));
        for (NeighbourLink link : links) {
            if (link.eager && link.peer != except) {
                env.out(new OverlayOutput.Send<>(link.peer, copy));
            }
        }
        queueAnnouncement(copy, env);
    }

    /**
     * Adds an item to the IHAVE batch. This happens even while all links are eager, because a PRUNE may arrive before
     * the batch is sent.
     */
    private void queueAnnouncement(Gossip copy, Env<? super OverlayOutput<PlumtreeMessage, Delivered>> env) {
        if (announcements.length == config.idsMax()) {
            announce(env);
        }
        int count = announcements.length;
        announcements = Arrays.copyOf(announcements, count + 1);
        announcements[count] = copy.item().id();
        announcedHops = Arrays.copyOf(announcedHops, count + 1);
        announcedHops[count] = copy.hops();
        if (announceNs == Env.NEVER) {
            announceNs = env.nowNs() + config.announceNs();
        }
    }

    private void announce(Env<? super OverlayOutput<PlumtreeMessage, Delivered>> env) {
        IHave have = new IHave(announcements, announcedHops);
        for (NeighbourLink link : links) {
            if (!link.eager) {
                env.out(new OverlayOutput.Send<>(link.peer, have));
            }
        }
        announcements = new long[0];
        announcedHops = new int[0];
        announceNs = Env.NEVER;
    }

    private void onIHave(NeighbourLink link, IHave have, Env<? super OverlayOutput<PlumtreeMessage, Delivered>> env) {
        long[] ids = have.ids();
        if (ids.length > config.idsMax() || have.hops().length != ids.length) {
            rejected++;
            return;
        }
        for (int i = 0; i < ids.length; i++) {
            int hops = have.hops()[i];
            if (hops < 1) {
                rejected++;
            } else if (seen.contains(ids[i])) {
                optimize(link, ids[i], hops, env);
            } else {
                MissingItem one = trackMissing(ids[i], env);
                if (one != null) {
                    one.addAnnouncer(link.peer, hops);
                }
            }
        }
    }

    /**
     * Switches to an announced path that is shorter by at least the threshold (§3.8 of the paper). The paper does this
     * only if the item arrives after the announcement. This implementation also handles the reverse order, because
     * batching delays announcements.
     */
    private void optimize(
            NeighbourLink shorter, long id, int hops, Env<? super OverlayOutput<PlumtreeMessage, Delivered>> env) {
        if (config.thresholdHops() == PlumtreeConfig.NO_OPTIMIZATION) {
            return;
        }
        for (StoredItem one : stored) {
            if (one.copy.item().id() == id) {
                NeighbourLink longer = one.from == shorter.peer ? null : find(one.from);
                if (longer != null && one.hops - hops >= config.thresholdHops()) {
                    one.hops = hops;
                    one.from = shorter.peer;
                    longer.eager = false;
                    env.out(new OverlayOutput.Send<>(longer.peer, new Prune(longer.grafts)));
                    shorter.eager = true;
                    shorter.grafts++;
                    env.out(new OverlayOutput.Send<>(shorter.peer, new Graft(id, false, shorter.grafts)));
                }
                return;
            }
        }
    }

    private @Nullable MissingItem findMissing(long id) {
        for (MissingItem one : missing) {
            if (one.id == id) {
                return one;
            }
        }
        return null;
    }

    private @Nullable MissingItem trackMissing(long id, Env<? super OverlayOutput<PlumtreeMessage, Delivered>> env) {
        MissingItem awaited = findMissing(id);
        if (awaited != null || missing.size() == config.missingMax()) {
            return awaited;
        }
        MissingItem fresh = new MissingItem(id, env.nowNs() + config.graftAfterNs());
        missing.add(fresh);
        return fresh;
    }

    private void tick(Env<? super OverlayOutput<PlumtreeMessage, Delivered>> env) {
        if (announceNs <= env.nowNs()) {
            announce(env);
        }
        for (MissingItem one : missing) {
            if (one.graftDueNs <= env.nowNs()) {
                graftNextAnnouncer(one, env);
            }
        }
        // Drop the items without remaining announcers. A new announcement starts the process again.
        missing.removeIf(one -> one.graftDueNs == Env.NEVER);
    }

    private void graftNextAnnouncer(MissingItem one, Env<? super OverlayOutput<PlumtreeMessage, Delivered>> env) {
        Integer announcer = one.announcers.poll();
        NeighbourLink link = announcer == null ? null : find(announcer);
        if (link == null) {
            one.graftDueNs = one.announcers.isEmpty() ? Env.NEVER : env.nowNs();
            return;
        }
        link.eager = true;
        link.grafts++;
        env.out(new OverlayOutput.Send<>(link.peer, new Graft(one.id, true, link.grafts)));
        one.graftDueNs = env.nowNs() + config.graftAgainNs();
    }

    private void graft(NeighbourLink link, Graft graft, Env<? super OverlayOutput<PlumtreeMessage, Delivered>> env) {
        link.eager = true;
        link.grafts = Math.max(link.grafts, graft.grafts());
        for (StoredItem one : stored) {
            if (graft.wanted() && one.copy.item().id() == graft.id()) {
                env.out(new OverlayOutput.Send<>(link.peer, one.copy));
                return;
            }
        }
    }
}
