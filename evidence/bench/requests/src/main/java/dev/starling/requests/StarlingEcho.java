package dev.starling.requests;

import dev.starling.encoding.Multiaddr;
import dev.starling.http.PeerHttpClient;
import dev.starling.http.PeerHttpRequest;
import dev.starling.http.PeerHttpResponse;
import dev.starling.http.PeerHttpServer;
import dev.starling.net.RealWorld;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.Stream;
import dev.starling.rpc.RpcCodec;
import dev.starling.rpc.RpcMethod;
import java.util.function.UnaryOperator;

/** Starling's kinds of requests, between two peers with default options. */
record StarlingEcho(Kind kind, String listen) implements Echo {
    enum Kind {
        STREAM,
        RPC,
        HTTP,
        TOPIC
    }

    private static final String PROTOCOL = "/echo/1.0.0";
    private static final RpcMethod<byte[], byte[]> METHOD = RpcMethod.of(PROTOCOL, RpcCodec.bytes(), RpcCodec.bytes());

    @Override
    public String serve() {
        Peer peer = RealWorld.open().peer(options -> options.listen(listen));
        switch (kind) {
            case STREAM -> peer.handle(PROTOCOL, stream -> stream.write(stream.readAll(Load.REQUEST_BYTES)));
            case RPC -> METHOD.serve(peer, _ -> true, (request, _) -> request);
            case HTTP ->
                PeerHttpServer.start(peer, _ -> true)
                        .route(
                                "/",
                                exchange ->
                                        exchange.respond(200, exchange.body().readNBytes(Load.REQUEST_BYTES)));
            case TOPIC -> TopicEcho.serve(peer);
        }
        return peer.addresses().getFirst().toString();
    }

    @Override
    public UnaryOperator<byte[]> connect(String address) {
        Peer peer = RealWorld.open().peer(_ -> {});
        Connection connection = peer.connect(Multiaddr.parse(address), TIMEOUT);
        return switch (kind) {
            case STREAM -> request -> exchange(connection, request);
            case RPC -> request -> METHOD.call(peer, connection.remote(), request, TIMEOUT);
            case HTTP -> {
                PeerHttpClient client = PeerHttpClient.on(peer);
                yield request -> post(client, connection, request);
            }
            case TOPIC -> new TopicEcho(peer)::call;
        };
    }

    private static byte[] exchange(Connection connection, byte[] request) {
        try (Stream stream = connection.open(PROTOCOL)) {
            stream.write(request);
            stream.closeWrite();
            return stream.readAll(Load.REQUEST_BYTES);
        }
    }

    private static byte[] post(PeerHttpClient client, Connection connection, byte[] request) {
        try (PeerHttpResponse response = client.send(
                PeerHttpRequest.to(connection.remote(), "/").method("POST").body(request))) {
            return response.bytes();
        }
    }
}
