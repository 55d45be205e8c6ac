package dev.starling.srp;

import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.srp.peers.KnownPeer;
import dev.starling.srp.sending.SendClass;
import java.util.LinkedHashMap;
import java.util.Map;

/** The publicly reachable peers that the user named: pinged until they answer, and again when they are lost. */
final class Bootstraps {
    private static final int MAX = 256;
    private static final int REMEMBERED_TRIES = 5;
    private static final long FIRST_RETRY_NS = 250_000_000L;
    private static final long LAST_RETRY_NS = 8_000_000_000L;

    private static final class Entry {
        long nextNs;
        long retryNs = FIRST_RETRY_NS;
        int triesLeft = Integer.MAX_VALUE;
        boolean indexed = true;
    }

    private final SrpContext context;
    private final Contacts contacts;
    private final Map<Endpoint, Entry> entries = new LinkedHashMap<>();

    Bootstraps(SrpContext context, Contacts contacts) {
        this.context = context;
        this.contacts = contacts;
    }

    void add(Endpoint endpoint) {
        if (entries.size() >= MAX) {
            context.reject(SrpRejection.TABLE_FULL, "bootstrap " + endpoint);
            return;
        }
        if (endpoint.equals(context.mainLocal)) {
            context.reject(SrpRejection.SELF);
            return;
        }
        context.budget.trusted(endpoint);
        entries.computeIfAbsent(endpoint, e -> new Entry()).nextNs = context.now();
    }

    /** A peer of an earlier life, untried: asked a few times whether it is still there. */
    void remembered(SrpState.KnownPeer peer) {
        if (entries.size() < MAX
                && !entries.containsKey(peer.endpoint())
                && !peer.endpoint().equals(context.mainLocal)) {
            context.budget.trusted(peer.endpoint());
            Entry entry = new Entry();
            entry.nextNs = context.now();
            entry.triesLeft = REMEMBERED_TRIES;
            entry.indexed = peer.indexed();
            entries.put(peer.endpoint(), entry);
        }
    }

    /** Looks for all of them at once. */
    void again() {
        for (Entry entry : entries.values()) {
            entry.nextNs = context.now();
            entry.retryNs = FIRST_RETRY_NS;
        }
    }

    long deadlineNs() {
        long next = Env.NEVER;
        for (Entry entry : entries.values()) {
            next = Math.min(next, entry.nextNs);
        }
        return next;
    }

    void tick() {
        long now = context.now();
        entries.values().removeIf(entry -> entry.triesLeft <= 0);
        for (Map.Entry<Endpoint, Entry> each : entries.entrySet()) {
            Entry entry = each.getValue();
            if (entry.nextNs > now) {
                continue;
            }
            KnownPeer peer = context.peers.at(each.getKey());
            if (peer != null && peer.direct()) {
                entry.retryNs = FIRST_RETRY_NS;
                entry.nextNs = now + context.config.timers().keepalive();
                continue;
            }
            context.send(
                    each.getKey(),
                    SrpMachine.MAIN,
                    contacts.connectionPing(contacts.expectPong(each.getKey(), SrpMachine.MAIN, entry.indexed)),
                    SendClass.CONTROL);
            entry.triesLeft -= entry.triesLeft == Integer.MAX_VALUE ? 0 : 1;
            entry.nextNs = now + entry.retryNs;
            entry.retryNs = Math.min(2 * entry.retryNs, LAST_RETRY_NS);
        }
    }
}
