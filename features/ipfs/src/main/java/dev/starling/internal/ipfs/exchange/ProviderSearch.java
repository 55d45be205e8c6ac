package dev.starling.internal.ipfs.exchange;

import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.dht.Dht;
import dev.starling.dht.DhtQuery;
import dev.starling.encoding.Cid;
import dev.starling.encoding.Multihash;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.http.HttpStatusException;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.libp2p.DhtEvent;
import dev.starling.libp2p.KadPeer;
import dev.starling.libp2p.PeerBook;
import dev.starling.peer.Connection;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the providers of one session in the DHT and at delegated routers, and connects to them. The client then asks them like any other
 * connected peer. Confined to the host's event loop.
 */
final class ProviderSearch {
    private static final int PROVIDERS_MAX = 64;
    private static final int LOOKUPS_MAX = 3;
    private static final int PROBLEMS_SHOWN_MAX = 3;
    /** A failed dial names each address, so further problems are left out once the message has this length. */
    private static final int PROBLEM_CHARS = 300;

    private final ProtocolHost host;
    private final @Nullable Dht dht;
    private final List<WebService> routers;
    private final Consumer<WebService> gateways;
    private final Consumer<PeerId> connected;
    private final ProviderDials dials;
    private final Map<Multihash, DhtQuery<?>> lookups = new LinkedHashMap<>();
    private final Set<String> routerRequests = new HashSet<>();
    private final Map<String, LinkLoop.Timer> retries = new LinkedHashMap<>();
    /** The result of the last dial of each provider: the reason of its failure, or an empty string. */
    private final Map<PeerId, String> providers = new LinkedHashMap<>();
    /** The latest failure of the DHT and of each router. */
    private final Map<String, String> failures = new LinkedHashMap<>();

    /** Each task interrupts a thread that waits for a router, which closes its connection. */
    private final List<Runnable> routerInterrupts = new CopyOnWriteArrayList<>();
    /** The threads that read from routers check this too. */
    private volatile boolean closed;

    ProviderSearch(
            ProtocolHost host,
            @Nullable Dht dht,
            List<WebService> routers,
            Consumer<WebService> gateways,
            Consumer<PeerId> connected) {
        this.host = host;
        this.dht = dht;
        this.routers = routers;
        this.gateways = gateways;
        this.connected = connected;
        dials = new ProviderDials(host, this::dialed);
    }

    /** Starts the lookups for a CID that are not running already. */
    void start(Cid cid) {
        if (dht != null && lookups.size() < LOOKUPS_MAX && !lookups.containsKey(cid.hash())) {
            lookUp(dht, cid.hash());
        }
        for (WebService router : routers) {
            if (routerRequests.size() < LOOKUPS_MAX * routers.size() && routerRequests.add(key(router, cid))) {
                host.spawn("ipfs router request", () -> ask(router, cid));
            }
        }
    }

    private static String key(WebService router, Cid cid) {
        return router.base() + " " + cid.toV1();
    }

    void close() {
        closed = true;
        retries.values().forEach(retry -> retry.at(Env.NEVER));
        routerInterrupts.forEach(Runnable::run);
        dials.close();
        List.copyOf(lookups.values()).forEach(DhtQuery::cancel);
    }

    private void lookUp(Dht table, Multihash hash) {
        DhtQuery<List<KadPeer>> lookup = table.findProviders(hash);
        lookups.put(hash, lookup);
        lookup.onEvent(news -> {
            if (news instanceof DhtEvent.Provider(KadPeer peer)) {
                found(peer.id(), () -> table.connectAsync(peer, ProviderDials.TIMEOUT));
            }
        });
        lookup.result()
                .toCompletionStage()
                .whenComplete((found, thrown) -> host.eventLoop().execute(() -> {
                    lookups.remove(hash);
                    Throwable cause = thrown == null || thrown instanceof PeerException ? thrown : thrown.getCause();
                    if (cause instanceof PeerException failure && failure.code() != PeerException.Code.NOT_FOUND) {
                        failures.put("", "the DHT lookup failed: " + failure.getMessage());
                    } else {
                        failures.remove("");
                    }
                }));
    }

    private void ask(WebService router, Cid cid) {
        Runnable interrupt = InternalHost.of(host).interrupter();
        routerInterrupts.add(interrupt);
        try {
            if (closed) {
                return;
            }
            router.findProviders(cid, record -> {
                host.eventLoop().execute(() -> use(router, record));
                return !closed;
            });
            host.eventLoop().execute(() -> {
                failures.remove(router.base());
                retries.remove(key(router, cid));
                routerRequests.remove(key(router, cid));
            });
        } catch (PeerException e) {
            if (!closed) {
                host.incrementCounter("bitswap-router-failed");
                host.eventLoop().execute(() -> routerFailed(router, cid, e));
            }
        } finally {
            routerInterrupts.remove(interrupt);
        }
    }

    /** A request that a busy router has refused is repeated when its pause ends, and any other with the next search. */
    private void routerFailed(WebService router, Cid cid, PeerException failure) {
        retries.remove(key(router, cid));
        failures.put(router.base(), "the router " + router.name() + " failed: " + failure.getMessage());
        Optional<Duration> pause = HttpStatusException.retryAfter(failure);
        if (pause.isEmpty() || closed) {
            routerRequests.remove(key(router, cid));
            return;
        }
        LinkLoop.Timer retry = host.eventLoop().timer(() -> host.spawn("ipfs router request", () -> ask(router, cid)));
        retries.put(key(router, cid), retry);
        retry.at(host.eventLoop().nowNs() + pause.get().toNanos());
    }

    /** Only a router in a private network may name private addresses. */
    private void use(WebService router, ProviderRecord record) {
        if (closed) {
            return;
        }
        record.gateways().stream()
                .findFirst()
                .ifPresent(
                        url -> gateways.accept(new WebService(router.http(), url, router.local(), router.timeout())));
        if (record.addresses().isEmpty() && !record.gateways().isEmpty()) {
            return;
        }
        IpAddress source = router.local() ? IpAddress.LOOPBACK : PeerBook.UNKNOWN_SOURCE.orElseThrow();
        found(record.peer(), () -> dials.connect(record.peer(), record.addresses(), source));
    }

    private void found(PeerId peer, Supplier<Pending<Connection>> dial) {
        if (closed || peer.equals(host.identity().peerId())) {
            return;
        }
        if (providers.size() >= PROVIDERS_MAX && !providers.containsKey(peer)) {
            // Records of peers that have left must not hide the others for ever.
            providers.values().removeIf(failure -> !failure.isEmpty());
        }
        if (providers.size() < PROVIDERS_MAX || providers.containsKey(peer)) {
            providers.putIfAbsent(peer, "");
            dials.add(peer, dial);
        }
    }

    private void dialed(PeerId peer, String failure) {
        providers.replace(peer, failure);
        if (failure.isEmpty()) {
            connected.accept(peer);
        }
    }

    boolean hasFoundProviders() {
        return !providers.isEmpty();
    }

    /** Returns the results so far, as clauses for an error message. */
    List<String> findings(BitswapPeers peers) {
        List<String> findings = new ArrayList<>(failures.values());
        if (dht == null && routers.isEmpty()) {
            findings.add("no DHT or router is configured for finding providers");
        } else if (providers.isEmpty() && failures.isEmpty()) {
            findings.add("no provider was found" + (dht == null ? "" : " in the DHT")
                    + (routers.isEmpty()
                            ? ", and no delegated router is configured"
                            : dht == null ? " at the routers" : " or at the routers"));
        } else if (!providers.isEmpty()) {
            findings.add(providers.size() == 1 ? "1 provider was found" : providers.size() + " providers were found");
        }
        List<String> problems = providers.entrySet().stream()
                .flatMap(provider -> peers
                        .obstacle(provider.getKey())
                        .map(reason -> provider.getKey() + " is not asked, because " + reason)
                        .or(() -> Optional.of(provider.getValue()).filter(failure -> !failure.isEmpty()))
                        .stream())
                .toList();
        int shown = 0;
        for (int chars = 0; shown < Math.min(problems.size(), PROBLEMS_SHOWN_MAX) && chars < PROBLEM_CHARS; shown++) {
            findings.add(problems.get(shown));
            chars += problems.get(shown).length();
        }
        if (shown < problems.size()) {
            findings.add(problems.size() - shown + " more could not be used either");
        }
        return findings;
    }
}
