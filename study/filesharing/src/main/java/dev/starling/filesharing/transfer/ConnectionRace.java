package dev.starling.filesharing.transfer;

import dev.starling.core.Endpoint;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.internal.host.runner.ByteLink;
import dev.starling.internal.host.runner.TimedDial;
import dev.starling.peer.protocol.LinkLoop;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to get a connection to a file's owner. It dials the owner, requests a push if the dial fails or stalls, and uses the connection
 * that comes first. An owner therefore need not know that it is behind a NAT. Thread-safe.
 */
public final class ConnectionRace {
    /** A NAT drops the SYN silently, so the push request does not wait for the dial's timeout. */
    private static final Duration HEAD_START = Duration.ofSeconds(1);

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final LinkDriver links;
    private final SourceConnector.Caller caller;
    private final Consumer<ConnectionRace> ended;
    private final AtomicBoolean started = new AtomicBoolean();
    private final AtomicBoolean pushRequested = new AtomicBoolean();
    private final AtomicBoolean settled = new AtomicBoolean();

    /**
     * Creates an attempt that has not started.
     *
     * @param ended called once, before the caller learns the result
     */
    public ConnectionRace(LinkDriver links, SourceConnector.Caller caller, Consumer<ConnectionRace> ended) {
        this.links = links;
        this.caller = caller;
        this.ended = ended;
    }

    /**
     * Starts the attempt. Further calls have no effect.
     *
     * @param owner the owner's name for the error message
     * @param address the address to dial, or empty if only a push can work
     * @param advice a remedy that depends on the protocol, or an empty string
     */
    public void start(String owner, Optional<Endpoint> address, Runnable requestPush, String advice) {
        if (started.getAndSet(true)) {
            return;
        }
        Runnable push = () -> {
            if (!settled.get() && !pushRequested.getAndSet(true)) {
                requestPush.run();
            }
        };
        failAfter(
                TIMEOUT,
                owner + " cannot be reached, and did not connect to this machine after a push request."
                        + " Unless it has left, both are behind NATs or firewalls, and one of them must forward its listening port"
                        + advice);
        if (address.isEmpty()) {
            push.run();
            return;
        }
        after(HEAD_START, push);
        TimedDial.begin(
                links,
                address.get(),
                link -> settle() ? ByteLink.begin(link, caller.handler(false)) : TimedDial.discard(link),
                (code, reason) -> push.run());
    }

    /** Returns the handler for a connection that the owner has opened, or null if the attempt has ended. */
    public ByteLink.@Nullable Handler acceptPush() {
        return settle() ? caller.handler(true) : null;
    }

    /** Fails the attempt unless it has ended. */
    public void fail(String reason) {
        if (settle()) {
            caller.unreachable(reason);
        }
    }

    /** Fails the attempt unless it ends in time. */
    public void failAfter(Duration timeout, String reason) {
        after(timeout, () -> fail(reason));
    }

    private boolean settle() {
        if (settled.getAndSet(true)) {
            return false;
        }
        ended.accept(this);
        return true;
    }

    private void after(Duration delay, Runnable task) {
        LinkLoop loop = links.hostLoop();
        loop.execute(() -> loop.timer(task).at(loop.nowNs() + delay.toNanos()));
    }
}
