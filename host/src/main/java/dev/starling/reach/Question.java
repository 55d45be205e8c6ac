package dev.starling.reach;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.path.PathSignallingStream;
import dev.starling.path.ObservedAddressReply;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.StreamUse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Asks a relay for its STUN ports and for a peer's observed address. Runs on the connection's event loop. */
record Question(Bytes question, Consumer<ObservedAddressReply> answer) implements StreamUse.Result<Boolean> {
    /**
     * Sends the query, about a peer or only for the STUN ports. May be called from any thread, and the callback runs on
     * the relay connection's event loop.
     *
     * @param relay a relay that supports {@link PathSignallingStream#WITNESS}
     */
    static void ask(HostConnection relay, Optional<PeerId> about, Consumer<ObservedAddressReply> answer) {
        relay.loop()
                .execute(() -> relay.open(
                        List.of(PathSignallingStream.WITNESS),
                        new StreamUse<>(new PathSignallingStream(), new Question(ObservedAddressReply.encodeRequest(about), answer))));
    }

    @Override
    public void opened(OpenedStream stream) {
        stream.write(PathSignallingStream.framed(question));
        stream.finish();
    }

    @Override
    public void received(ByteBuffer data) {
        byte[] said = new byte[data.remaining()];
        data.get(said);
        try {
            answer.accept(ObservedAddressReply.of(Bytes.wrap(said)));
        } catch (IllegalArgumentException malformed) {
            // A malformed response is treated as no response.
        }
    }

    @Override
    public void ended(String code, String reason) {}
}
