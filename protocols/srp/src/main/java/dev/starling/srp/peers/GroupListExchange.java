package dev.starling.srp;

import static dev.starling.util.Nanos.SECOND;

import dev.starling.core.Bytes;
import dev.starling.srp.group.GroupId;
import dev.starling.srp.group.GroupList;
import dev.starling.srp.peers.KnownPeer;
import dev.starling.srp.sending.SendClass;
import dev.starling.srp.sketch.SyncNote;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Fetches and serves the lists of groups that replace one JOIN per group for peers with many groups (§22). A heartbeat carries the digest
 * of its sender's list, so a list travels only when it has changed. The list of a proxied peer comes from its proxy, whose responses also
 * show that the peer is still there.
 */
final class GroupListExchange {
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

    private final SrpContext context;
    private final Map<KnownPeer, Fetch> fetches = new LinkedHashMap<>(0);

    GroupListExchange(SrpContext context) {
        this.context = context;
    }

    /**
     * Handles a peer's statement that it has a list.
     *
     * @param digest the digest of that list, or {@link GroupList#NO_DIGEST} if the packet carries none
     */
    void onOffer(KnownPeer peer, long digest) {
        boolean changed = digest != GroupList.NO_DIGEST && digest != peer.groupListDigest;
        if (changed || (peer.groupListDigest == GroupList.NO_DIGEST && !isFetching(peer))) {
            fetch(peer);
        }
    }

    /** Fetches a peer's list. For a proxied peer, this is repeated every tick while one of the joined groups needs it as a member. */
    void fetch(KnownPeer peer) {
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
    void add(KnownPeer peer, GroupList list, GroupId group) {
        long tag = group.tag();
        if (group.isComplete() && !list.contains(tag)) {
            store(peer, list.withRange(tag, tag, List.of(tag)));
            peer.groupListDigest = GroupList.NO_DIGEST;
        }
    }

    /** Forgets the list of a peer, if it has one. */
    void forget(KnownPeer peer) {
        fetches.remove(peer);
        context.peers.removeGroupList(peer);
    }

    private void store(KnownPeer peer, GroupList list) {
        if (list.size() > GroupList.GROUPS_MAX) {
            context.reached(SrpLimit.GROUPS_OF_PEER, GroupList.GROUPS_MAX);
        }
        if (!context.peers.setGroupList(peer, list.first(GroupList.GROUPS_MAX))) {
            context.reached(SrpLimit.MEMBERSHIPS, context.peers.listedMax());
        }
    }

    /** Repeats the requests that are due. It should be called about once per second. */
    void tick() {
        for (KnownPeer peer : List.copyOf(fetches.keySet())) {
            Fetch fetch = fetches.get(peer);
            if (fetch == null || fetch.dueNs > context.now()) {
                continue;
            }
            if (!peer.connected() || (peer.direct() && fetch.tries >= TRIES_MAX)) {
                fetches.remove(peer);
            } else if (!peer.direct() && fetch.tries == 0 && !isNeededMember(peer)) {
                forget(peer);
            } else {
                request(peer, fetch);
            }
        }
    }

    private boolean isNeededMember(KnownPeer peer) {
        return context.groups.ids().stream()
                .anyMatch(group -> peer.isIn(group) && context.peers.countIn(group) <= GroupMembership.MEMBERS_WANTED);
    }

    private void request(KnownPeer peer, Fetch fetch) {
        fetch.tries++;
        fetch.dueNs = context.now()
                + (fetch.tries < TRIES_MAX ? SECOND : context.config.timers().heartbeat());
        boolean first = fetch.from == FIRST_TAG;
        fetch.outdated &= !first;
        KnownPeer source = sourceOf(peer);
        if (source != null) {
            long held = first ? peer.groupListDigest : GroupList.NO_DIGEST;
            context.send(source, new SyncNote.GroupsRequest(peer.id, held, fetch.from), SendClass.CONTROL);
        }
    }

    private @Nullable KnownPeer sourceOf(KnownPeer peer) {
        Bytes proxyId = peer.proxyId;
        KnownPeer source = proxyId == null ? peer : context.peers.get(proxyId);
        return source != null && source.direct() ? source : null;
    }

    void onRequest(KnownPeer sender, SyncNote.GroupsRequest request) {
        GroupList list = listOf(request.peerId());
        if (list == null) {
            context.reject(SrpRejection.UNKNOWN_PEER, "groups");
            return;
        }
        boolean changed = list.digest() != request.digest();
        List<Long> tags = changed ? list.page(request.from(), SyncNote.TAGS_MAX) : List.of();
        boolean last = changed && tags.size() < SyncNote.TAGS_MAX;
        context.send(
                sender,
                new SyncNote.Groups(request.peerId(), list.digest(), request.from(), last, tags),
                SendClass.CONTROL);
    }

    private @Nullable GroupList listOf(Bytes peerId) {
        if (peerId.equals(context.selfId)) {
            return context.groups.list();
        }
        KnownPeer peer = context.peers.get(peerId);
        // A list that is still arriving is withheld, and the requester asks again.
        if (peer == null || !peer.direct() || isFetching(peer)) {
            return null;
        }
        GroupList list = peer.groupList();
        return list == null ? GroupList.of(peer.groups()) : list;
    }

    void onPage(KnownPeer sender, SyncNote.Groups page) {
        KnownPeer peer = context.peers.get(page.peerId());
        Fetch fetch = peer == null ? null : fetches.get(peer);
        GroupList held = peer == null ? null : peer.groupList();
        if (peer == null || fetch == null || held == null || sourceOf(peer) != sender || page.from() != fetch.from) {
            context.reject(SrpRejection.UNSOLICITED, "groups");
            return;
        }
        peer.lastReceivedNs = context.now();
        if (page.isUnchanged()) {
            finish(peer, fetch);
            return;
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
    }

    private void finish(KnownPeer peer, Fetch done) {
        if (done.outdated) {
            start(peer);
        } else if (peer.direct()) {
            fetches.remove(peer);
        } else {
            Fetch next = new Fetch();
            next.dueNs = context.now() + context.config.timers().keepalive();
            fetches.put(peer, next);
        }
    }
}
