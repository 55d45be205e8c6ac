package dev.starling.sample;

import dev.starling.encoding.PeerId;
import dev.starling.peer.Connection.Identified;
import dev.starling.peer.Peer;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamService;
import dev.starling.peer.protocol.StreamUse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Each peer tells all that it is connected with how it is, at once and whenever that changes. */
public final class Moods implements HostProtocol {
    private static final String ID = "/moods/1.0.0";

    private final Map<PeerId, String> heard = new ConcurrentHashMap<>();
    private final ProtocolHost host;
    private volatile String own;

    private Moods(ProtocolHost host, String own) {
        this.host = host;
        this.own = own;
    }

    /** Begins on a peer that is open already. */
    public static Moods on(Peer peer, String mood) {
        ProtocolHost host = ProtocolHost.of(peer);
        Moods moods = new Moods(host, mood);
        host.add(moods);
        return moods;
    }

    /** From any thread. */
    public void say(String mood) {
        own = mood;
        host.connections().forEach(this::tell);
    }

    /** How another peer is, as far as it has said. */
    public Optional<String> of(PeerId peer) {
        return Optional.ofNullable(heard.get(peer));
    }

    @Override
    public Map<String, StreamService> serves() {
        return Map.of(
                ID,
                connection -> new StreamUse<>(new Word(), new StreamUse.Result<>() {
                    @Override
                    public void received(ByteBuffer word) {
                        heard.put(
                                connection.remote(),
                                StandardCharsets.UTF_8.decode(word).toString());
                    }

                    @Override
                    public void ended(String code, String reason) {}
                }));
    }

    @Override
    public void identified(HostConnection connection, Identified said) {
        tell(connection);
    }

    @Override
    public void disconnected(PeerId peer) {
        heard.remove(peer);
    }

    private void tell(HostConnection connection) {
        connection.loop().execute(() -> {
            if (connection.supportsProtocol(ID)) {
                OpenedStream stream = connection.open(List.of(ID), StreamUse.of(new Word()));
                stream.write(StandardCharsets.UTF_8.encode(own));
                stream.finish();
            }
        });
    }
}
