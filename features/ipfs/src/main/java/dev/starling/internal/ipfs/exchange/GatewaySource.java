package dev.starling.internal.ipfs.exchange;

import dev.starling.core.Env;
import dev.starling.encoding.Cid;
import dev.starling.encoding.Multihash;
import dev.starling.internal.host.http.HttpStatusException;
import dev.starling.internal.ipfs.bitswap.BitswapMessage.Entry;
import dev.starling.internal.ipfs.bitswap.BitswapMessage.Kind;
import dev.starling.internal.ipfs.bitswap.BitswapMessage.Payload;
import dev.starling.internal.ipfs.bitswap.BitswapMessage.Presence;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.ProtocolHost;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Presents a trustless gateway (specs.ipfs.tech/http-gateways/trustless-gateway) to the client as if it were a Bitswap peer. Every want
 * becomes a request for one raw block, and every failure a DONT_HAVE. If the gateway is only busy, the request is repeated after the pause
 * that it asks for. Confined to the host's event loop.
 */
final class GatewaySource {
    private static final int REQUESTS_MAX = 8;

    private final ProtocolHost host;
    private final WebService service;
    private final Consumer<Response> receiver;
    private final SequencedMap<Multihash, Cid> queue = new LinkedHashMap<>();
    /** Whether the block of each running request is still wanted. */
    private final Map<Multihash, Boolean> running = new HashMap<>();

    private final LinkLoop.Timer resumption;
    /** The number of requests at a time. It falls to one after a refusal, and grows with each other response. */
    private int window = REQUESTS_MAX;

    private long pausedUntilNs;
    private boolean paused;
    private @Nullable String problem;

    GatewaySource(ProtocolHost host, WebService service, Consumer<Response> receiver) {
        this.host = host;
        this.service = service;
        this.receiver = receiver;
        resumption = host.eventLoop().timer(() -> {
            paused = false;
            startRequests();
        });
    }

    /** Returns the reason why the last request failed, or null if it succeeded or the block was not found. */
    @Nullable
    String problem() {
        return problem;
    }

    void send(List<Entry> entries) {
        for (Entry entry : entries) {
            Multihash hash = entry.cid().hash();
            running.replace(hash, entry.kind() != Kind.CANCEL);
            if (entry.kind() == Kind.CANCEL) {
                queue.remove(hash);
            } else if (!running.containsKey(hash)) {
                queue.putIfAbsent(hash, entry.cid());
            }
        }
        startRequests();
    }

    /** Drops the requests that have not started. */
    void stop() {
        queue.clear();
        running.replaceAll((hash, wanted) -> false);
        resumption.at(Env.NEVER);
    }

    private void startRequests() {
        while (!paused && running.size() < window && !queue.isEmpty()) {
            Cid cid = queue.pollFirstEntry().getValue();
            running.put(cid.hash(), true);
            host.spawn("ipfs gateway request", () -> fetch(cid));
        }
    }

    private void fetch(Cid cid) {
        byte[] block = null;
        String failure = null;
        try {
            block = service.fetchBlock(cid);
        } catch (PeerException e) {
            host.incrementCounter("bitswap-gateway-failed");
            Optional<Duration> pause = HttpStatusException.retryAfter(e);
            if (pause.isPresent()) {
                host.eventLoop().execute(() -> postpone(cid, pause.get(), e));
                return;
            }
            failure = e.getMessage();
        }
        Response response = block == null
                ? Response.hashed(service.name(), List.of(), List.of(new Presence(cid, false)))
                : Response.hashed(service.name(), List.of(Payload.of(cid, ByteBuffer.wrap(block))), List.of());
        String reason = failure;
        host.eventLoop().execute(() -> {
            problem = reason;
            running.remove(cid.hash());
            window = paused ? 1 : Math.min(REQUESTS_MAX, window + 1);
            receiver.accept(response);
            startRequests();
        });
    }

    private void postpone(Cid cid, Duration pause, PeerException refusal) {
        problem = refusal.getMessage();
        if (Boolean.TRUE.equals(running.remove(cid.hash()))) {
            queue.putFirst(cid.hash(), cid);
        }
        long endNs = host.eventLoop().nowNs() + pause.toNanos();
        pausedUntilNs = paused ? Math.max(pausedUntilNs, endNs) : endNs;
        paused = true;
        window = 1;
        resumption.at(pausedUntilNs);
    }
}
