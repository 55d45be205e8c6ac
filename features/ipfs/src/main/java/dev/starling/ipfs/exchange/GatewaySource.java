package dev.starling.ipfs.exchange;

import dev.starling.bitswap.BitswapMessage.Entry;
import dev.starling.bitswap.BitswapMessage.Kind;
import dev.starling.bitswap.BitswapMessage.Payload;
import dev.starling.bitswap.BitswapMessage.Presence;
import dev.starling.encoding.Cid;
import dev.starling.encoding.Multihash;
import dev.starling.ipld.Blocks;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.ProtocolHost;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Presents a trustless gateway (specs.ipfs.tech/http-gateways/trustless-gateway) to the client as if it were a Bitswap peer. Every want
 * becomes a request for one raw block, and every failure a DONT_HAVE. Confined to the host's event loop.
 */
final class GatewaySource {
    private static final int REQUESTS_MAX = 8;

    private final ProtocolHost host;
    private final WebService service;
    private final Consumer<Response> receiver;
    private final SequencedMap<Multihash, Cid> queue = new LinkedHashMap<>();
    private final Set<Multihash> running = new HashSet<>();
    private @Nullable String problem;

    GatewaySource(ProtocolHost host, WebService service, Consumer<Response> receiver) {
        this.host = host;
        this.service = service;
        this.receiver = receiver;
    }

    /** Returns the reason why the last request failed, or null if it succeeded or the block was not found. */
    @Nullable
    String problem() {
        return problem;
    }

    void send(List<Entry> entries) {
        for (Entry entry : entries) {
            Multihash hash = entry.cid().hash();
            if (entry.kind() == Kind.CANCEL) {
                queue.remove(hash);
            } else if (!running.contains(hash)) {
                queue.putIfAbsent(hash, entry.cid());
            }
        }
        startRequests();
    }

    /** Drops the requests that have not started. */
    void stop() {
        queue.clear();
    }

    private void startRequests() {
        while (running.size() < REQUESTS_MAX && !queue.isEmpty()) {
            Cid cid = queue.pollFirstEntry().getValue();
            running.add(cid.hash());
            host.spawn("ipfs gateway request", () -> fetch(cid));
        }
    }

    private void fetch(Cid cid) {
        byte[] block = null;
        String failure = null;
        try {
            block = service.get("/ipfs/" + cid.toV1() + "?format=raw", Blocks.BYTES_MAX);
        } catch (PeerException e) {
            host.incrementCounter("bitswap-gateway-failed");
            failure = e.getMessage();
        }
        Response response = block == null
                ? Response.hashed(service.name(), List.of(), List.of(new Presence(cid, false)))
                : Response.hashed(service.name(), List.of(Payload.of(cid, ByteBuffer.wrap(block))), List.of());
        String reason = failure;
        host.eventLoop().execute(() -> {
            problem = reason;
            running.remove(cid.hash());
            receiver.accept(response);
            startRequests();
        });
    }
}
