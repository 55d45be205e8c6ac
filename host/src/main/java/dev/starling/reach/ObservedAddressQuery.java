package dev.starling.reach;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.internal.nat.holepunch.ObservedAddressReply;
import dev.starling.internal.nat.holepunch.PathSignallingStream;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.StreamUse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Asks a relay for its STUN ports and for a peer's observed address. Runs on the connection's event loop. */
record ObservedAddressQuery(Bytes request, Consumer<ObservedAddressReply> callback)
        implements StreamUse.Result<Boolean> {
    /**
     * Sends the query, about a peer or only for the STUN ports. May be called from any thread, and the callback runs on
     * the relay connection's event loop.
     *
     * @param relay a relay that supports {@link PathSignallingStream#WITNESS}
     */
    static void send(HostConnection relay, Optional<PeerId> about, Consumer<ObservedAddressReply> callback) {
        relay.loop()
                .execute(() -> relay.open(
                        List.of(PathSignallingStream.WITNESS),
                        new StreamUse<>(
                                new PathSignallingStream(),
                                new ObservedAddressQuery(ObservedAddressReply.encodeRequest(about), callback))));
    }

    @Override
    public void opened(OpenedStream stream) {
        stream.write(PathSignallingStream.framed(request));
        stream.finish();
    }

    @Override
    public void received(ByteBuffer data) {
        byte[] response = new byte[data.remaining()];
        data.get(response);
        try {
            callback.accept(ObservedAddressReply.of(Bytes.wrap(response)));
        } catch (IllegalArgumentException malformed) {
            // A malformed response is treated as no response.
        }
    }

    @Override
    public void ended(String code, String reason) {}
}
