package dev.starling.internal.host.quic;

import dev.starling.encoding.Multiaddr;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.Dialing;
import java.util.Optional;
import java.util.function.Consumer;

/** The caller's handle to a dial or a hole punch. Except for {@link #start} and {@link #cancel}, it runs on the transport's loop. */
final class Attempt implements Dialing {
    private static final String BAD_ADDRESS = "bad-address";

    private final QuicTransport transport;
    private final Multiaddr address;
    private final Failure failure;
    private Runnable onCancel = () -> {};
    private volatile boolean cancelled;

    Attempt(QuicTransport transport, Multiaddr address, Failure failure) {
        this.transport = transport;
        this.address = address;
        this.failure = failure;
    }

    /** Passes the parsed address to the first step, and reports what that step throws. */
    Dialing start(Consumer<QuicAddress> step) {
        transport.loop.execute(() -> {
            Optional<QuicAddress> to = QuicAddress.of(address).filter(QuicAddress::canBeDialed);
            try {
                if (to.isEmpty()) {
                    fail(BAD_ADDRESS, "it needs /ip4|ip6/ADDRESS/udp/PORT/quic-v1");
                } else if (!cancelled) {
                    step.accept(to.get());
                }
            } catch (PeerException e) {
                fail(code(e), String.valueOf(e.getMessage()));
            }
        });
        return this;
    }

    private static String code(PeerException failure) {
        return switch (failure.code()) {
            case BAD_ADDRESS -> BAD_ADDRESS;
            case CANNOT_BIND -> CloseCode.NO_PORT.code;
            case CLOSED -> CloseCode.CLOSED.code;
            default -> CloseCode.UNREACHABLE.code;
        };
    }

    void fail(String code, String reason) {
        transport.environment.hostLoop().execute(() -> {
            if (!cancelled) {
                transport.counters.increment("dials-failed-" + code);
                failure.failed(code, "cannot connect to " + address + ": " + reason);
            }
        });
    }

    void onCancel(Runnable action) {
        onCancel = action;
    }

    boolean isCancelled() {
        return cancelled;
    }

    @Override
    public void cancel() {
        cancelled = true;
        transport.loop.execute(() -> onCancel.run());
    }
}
