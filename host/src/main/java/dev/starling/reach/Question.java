package dev.starling.reach;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.path.PathTalk;
import dev.starling.path.Testimony;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.StreamUse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Asks a relay what it has seen. On the connection's loop. */
record Question(Bytes question, Consumer<Testimony> answer) implements StreamUse.Result<Boolean> {
    /**
     * Asks about a peer, or for reflectors alone. From any thread; the answer comes on the relay's loop.
     *
     * @param relay one that speaks {@link PathTalk#WITNESS}
     */
    static void ask(HostConnection relay, Optional<PeerId> about, Consumer<Testimony> answer) {
        relay.loop()
                .execute(() -> relay.open(
                        List.of(PathTalk.WITNESS),
                        new StreamUse<>(new PathTalk(), new Question(Testimony.question(about), answer))));
    }

    @Override
    public void opened(OpenedStream stream) {
        stream.write(PathTalk.framed(question));
        stream.finish();
    }

    @Override
    public void received(ByteBuffer data) {
        byte[] said = new byte[data.remaining()];
        data.get(said);
        try {
            answer.accept(Testimony.of(Bytes.wrap(said)));
        } catch (IllegalArgumentException malformed) {
            // A relay that says nothing of use is one that does not know.
        }
    }

    @Override
    public void ended(String code, String reason) {}
}
