package dev.starling.requests;

import dev.starling.peer.Peer;
import dev.starling.topics.Gossip;
import dev.starling.topics.Topic;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Sends a request as a signed message on one topic, and receives its response on another. Concurrent requests must differ. */
final class TopicEcho {
    private static final String REQUESTS = "requests";
    private static final String RESPONSES = "responses";

    private final Map<ByteBuffer, CompletableFuture<byte[]>> waiting = new ConcurrentHashMap<>();
    private final Topic requests;

    TopicEcho(Peer client) {
        Gossip gossip = Gossip.on(client);
        gossip.topic(RESPONSES).subscribe(message -> {
            byte[] response = message.content().toArray();
            Objects.requireNonNull(waiting.remove(ByteBuffer.wrap(response)), "a response matches no request")
                    .complete(response);
        });
        requests = gossip.topic(REQUESTS);
        if (!requests.awaitPeers(1, Echo.TIMEOUT)) {
            throw new IllegalStateException("the server has not subscribed to the requests");
        }
    }

    static void serve(Peer server) {
        Gossip gossip = Gossip.on(server);
        Topic responses = gossip.topic(RESPONSES);
        gossip.topic(REQUESTS)
                .subscribe(message -> responses.publish(message.content().toArray()));
    }

    byte[] call(byte[] request) {
        CompletableFuture<byte[]> response = new CompletableFuture<>();
        waiting.put(ByteBuffer.wrap(request), response);
        requests.publish(request);
        return response.orTimeout(Echo.TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    }
}
