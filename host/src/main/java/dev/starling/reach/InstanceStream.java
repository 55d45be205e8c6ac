package dev.starling.reach;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.internal.core.encoding.LengthPrefixed;
import dev.starling.internal.libp2p.resume.CarrierLayer;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.StreamUse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One end of a stream that carries one {@link InstanceClaim} in each direction. Runs on the connection's event loop. */
final class InstanceStream implements StreamUse.Result<Boolean> {
    private static final long TIMEOUT_NS = 10 * SECOND;

    private final LengthPrefixed messages = new LengthPrefixed(InstanceClaim.BYTES);
    private final LinkLoop loop;
    private final LinkLoop.Timer timeout;
    private final BiConsumer<InstanceStream, InstanceClaim> onClaim;
    private @Nullable OpenedStream stream;
    private boolean received;

    private InstanceStream(LinkLoop loop, BiConsumer<InstanceStream, InstanceClaim> onClaim) {
        this.loop = loop;
        this.onClaim = onClaim;
        timeout = loop.timer(this::reset);
    }

    /** Sends a request, from any thread. Nothing is reported if there is no response. */
    static void ask(HostConnection connection, InstanceClaim request, Consumer<InstanceClaim> response) {
        connection.loop().execute(() -> {
            InstanceStream end = new InstanceStream(connection.loop(), (same, claim) -> response.accept(claim));
            end.opened(
                    connection.open(List.of(DuplicateIdentities.PROTOCOL), new StreamUse<>(new CarrierLayer(), end)));
            end.send(request);
        });
    }

    /** @param respond runs on {@code home}, and returns empty to reset the stream */
    static StreamUse<Boolean> serve(
            HostConnection from, LinkLoop home, Function<InstanceClaim, Optional<InstanceClaim>> respond) {
        return new StreamUse<>(
                new CarrierLayer(),
                new InstanceStream(
                        from.loop(),
                        (end, request) -> home.execute(() -> {
                            Optional<InstanceClaim> response = respond.apply(request);
                            from.loop().execute(() -> response.ifPresentOrElse(end::send, end::reset));
                        })));
    }

    private void send(InstanceClaim claim) {
        if (stream != null) {
            stream.write(LengthPrefixed.framed(claim.encode()));
            stream.finish();
        }
    }

    private void reset() {
        if (stream != null) {
            stream.reset();
        }
    }

    @Override
    public void opened(OpenedStream opened) {
        stream = opened;
        timeout.at(loop.nowNs() + TIMEOUT_NS);
    }

    @Override
    public void received(ByteBuffer data) {
        try {
            Bytes message = received ? null : messages.read(data);
            if (message != null) {
                received = true;
                onClaim.accept(this, InstanceClaim.decode(message));
            }
        } catch (IllegalArgumentException malformed) {
            received = true;
            reset();
        }
        data.position(data.limit());
    }

    @Override
    public boolean isExpendable() {
        return true;
    }

    @Override
    public void ended(String code, String reason) {
        stream = null;
        timeout.at(Env.NEVER);
    }
}
