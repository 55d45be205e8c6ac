package dev.starling.internal.srp.peers;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Bytes;
import dev.starling.internal.srp.group.GroupId;
import dev.starling.internal.srp.group.GroupList;
import dev.starling.internal.srp.sketch.SyncNote;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Fetches and serves the lists of groups that replace one JOIN per group for peers with many groups (§22). A heartbeat carries the digest
 * of its sender's list, so a list travels only when it has changed. The list of a proxied peer comes from its proxy, whose responses also
 * show that the peer is still there.
 */
public final class GroupListExchange {
    private static final long FIRST_TAG = Long.MIN_VALUE;
    private static final int TRIES_MAX = 4;

    /** The progress of fetching one peer's list. */
    private static final class Fetch {
        /** The first tag of the next page. */
        long from = FIRST_TAG;

        /** The digest in the first page. If the list changes after that, the next heartbeat shows another digest. */
        long digest;

        /** Whether the list may have changed since the last request for the first page. */
        boolean outdated;

        int tries;
        long dueNs;

        /** Returns whether a response is expected soon. */
        boolean isActive() {
            return tries > 0 && tries < TRIES_MAX;
        }
    }

    /** The services that the exchange needs from its peer. */
    public interface Environment {
        long now();

        /** Returns this peer's own list. */
        GroupList ownList();

        /** Returns whether a peer is one of the few known members of a joined group. */
        boolean isNeededMember(KnownPeer peer);

        void send(KnownPeer to, SyncNote note);

        /** Reports that one peer's list exceeds {@link GroupList#GROUPS_MAX}. */
        void listTooLong();

        /** Reports that all lists together exceed {@link PeerTable#listedMax}. */
        void tableFull();
    }

    private final PeerTable peers;
    private final Bytes selfId;
    private final long tickNs;
    private final Environment environment;
    private final Map<KnownPeer, Fetch> fetches = new LinkedHashMap<>(0);

    public GroupListExchange(PeerTable peers, Bytes selfId, long tickNs, Environment environment) {
        this.peers = peers;
        this.selfId = selfId;
        this.tickNs = tickNs;
        this.environment = environment;
    }

    /**
     * Handles a peer's statement that it has a list.
     *
     * @param digest the digest of that list, or {@link GroupList#NO_DIGEST} if the packet carries none
     */
    public void onOffer(KnownPeer peer, long digest) {
        boolean changed = digest != GroupList.NO_DIGEST && digest != peer.groupListDigest;
        if (changed || (peer.groupListDigest == GroupList.NO_DIGEST && !isFetching(peer))) {
            fetch(peer);
        }
    }

    /** Fetches a peer's list. For a proxied peer, this is repeated every tick while one of the joined groups needs it as a member. */
    public void fetch(KnownPeer peer) {
        Fetch running = fetches.get(peer);
        if (running != null && running.isActive()) {
            running.outdated = true;
        } else {
            start(peer);
        }
    }

    private boolean isFetching(KnownPeer peer) {
        Fetch fetch = fetches.get(peer);
        return fetch != null && fetch.isActive();
    }

    private void start(KnownPeer peer) {
        if (peer.groupList() == null) {
            store(peer, GroupList.of(peer.groups()));
        }
        Fetch fetch = new Fetch();
        fetches.put(peer, fetch);
        request(peer, fetch);
    }

    /** Adds a group that a peer with a list has named in a packet. The list is fetched again later, because the packet may be old. */
    public void add(KnownPeer peer, GroupList list, GroupId group) {
        long tag = group.tag();
        if (group.isComplete() && !list.contains(tag)) {
            store(peer, list.withRange(tag, tag, List.of(tag)));
            peer.groupListDigest = GroupList.NO_DIGEST;
        }
    }

    /** Forgets the list of a peer, if it has one. */
    public void forget(KnownPeer peer) {
        fetches.remove(peer);
        peers.removeGroupList(peer);
    }

    private void store(KnownPeer peer, GroupList list) {
        if (list.size() > GroupList.GROUPS_MAX) {
            environment.listTooLong();
        }
        if (!peers.setGroupList(peer, list.first(GroupList.GROUPS_MAX))) {
            environment.tableFull();
        }
    }

    /** Repeats the requests that are due. It should be called about once per second. */
    public void tick() {
        for (KnownPeer peer : List.copyOf(fetches.keySet())) {
            Fetch fetch = fetches.get(peer);
            if (fetch == null || fetch.dueNs > environment.now()) {
                continue;
            }
            if (!peer.connected() || (peer.direct() && fetch.tries >= TRIES_MAX)) {
                fetches.remove(peer);
            } else if (!peer.direct() && fetch.tries == 0 && !environment.isNeededMember(peer)) {
                forget(peer);
            } else {
                request(peer, fetch);
            }
        }
    }

    private void request(KnownPeer peer, Fetch fetch) {
        fetch.tries++;
        fetch.dueNs = environment.now() + (fetch.tries < TRIES_MAX ? SECOND : tickNs / 2);
        boolean first = fetch.from == FIRST_TAG;
        fetch.outdated &= !first;
        KnownPeer source = sourceOf(peer);
        if (source != null) {
            long held = first ? peer.groupListDigest : GroupList.NO_DIGEST;
            environment.send(source, new SyncNote.GroupsRequest(peer.id, held, fetch.from));
        }
    }

    private @Nullable KnownPeer sourceOf(KnownPeer peer) {
        Bytes proxyId = peer.proxyId;
        KnownPeer source = proxyId == null ? peer : peers.get(proxyId);
        return source != null && source.direct() ? source : null;
    }

    /** Responds to a request, and returns false if the list is not available. */
    public boolean onRequest(KnownPeer sender, SyncNote.GroupsRequest request) {
        GroupList list = listOf(request.peerId());
        if (list == null) {
            return false;
        }
        boolean changed = list.digest() != request.digest();
        List<Long> tags = changed ? list.page(request.from(), SyncNote.TAGS_MAX) : List.of();
        boolean last = changed && tags.size() < SyncNote.TAGS_MAX;
        environment.send(sender, new SyncNote.Groups(request.peerId(), list.digest(), request.from(), last, tags));
        return true;
    }

    private @Nullable GroupList listOf(Bytes peerId) {
        if (peerId.equals(selfId)) {
            return environment.ownList();
        }
        KnownPeer peer = peers.get(peerId);
        // A list that is still arriving is withheld, and the requester asks again.
        if (peer == null || !peer.direct() || isFetching(peer)) {
            return null;
        }
        GroupList list = peer.groupList();
        return list == null ? GroupList.of(peer.groups()) : list;
    }

    /** Applies a page, and returns false if it was not requested. */
    public boolean onPage(KnownPeer sender, SyncNote.Groups page) {
        KnownPeer peer = peers.get(page.peerId());
        Fetch fetch = peer == null ? null : fetches.get(peer);
        GroupList held = peer == null ? null : peer.groupList();
        if (peer == null || fetch == null || held == null || sourceOf(peer) != sender || page.from() != fetch.from) {
            return false;
        }
        peer.lastReceivedNs = environment.now();
        if (page.isUnchanged()) {
            finish(peer, fetch);
            return true;
        }
        fetch.digest = fetch.from == FIRST_TAG ? page.digest() : fetch.digest;
        long to = page.last() ? Long.MAX_VALUE : page.tags().getLast();
        store(peer, held.withRange(page.from(), to, page.tags()));
        if (to == Long.MAX_VALUE) {
            peer.groupListDigest = fetch.digest;
            finish(peer, fetch);
        } else {
            fetch.from = to + 1;
            fetch.tries = 0;
            request(peer, fetch);
        }
        return true;
    }

    private void finish(KnownPeer peer, Fetch done) {
        if (done.outdated) {
            start(peer);
        } else if (peer.direct()) {
            fetches.remove(peer);
        } else {
            Fetch next = new Fetch();
            next.dueNs = environment.now() + tickNs;
            fetches.put(peer, next);
        }
    }
}
