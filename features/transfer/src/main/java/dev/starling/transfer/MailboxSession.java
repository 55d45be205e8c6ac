package dev.starling.transfer;

import dev.starling.core.Env;
import dev.starling.internal.core.retry.Timeouts;
import dev.starling.internal.host.MessageQueue;
import dev.starling.internal.host.driver.MachineDriver;
import dev.starling.internal.host.link.TextLink;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.transfer.wormhole.MailboxUrl;
import dev.starling.internal.transfer.wormhole.WormholeFailure;
import dev.starling.internal.transfer.wormhole.WormholeInput;
import dev.starling.internal.transfer.wormhole.WormholeMachine;
import dev.starling.internal.transfer.wormhole.WormholeOutput;
import dev.starling.internal.transfer.wormhole.WormholePlan;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.ProtocolHost;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One session with a mailbox server. It runs a {@link WormholeMachine} on the host's event loop, and queues its events
 * for a blocking thread.
 */
final class MailboxSession implements AutoCloseable {
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);
    private static final long RETRY_DELAY_NS = 2_000_000_000L;
    private static final Duration FIRST_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(40);
    private static final long NOTICE_DELAY_NS = 3_000_000_000L;
    private static final String WAITING =
            "waiting for the other side; it has not started, has already stopped, or the code's number is mistyped";

    private final ProtocolHost host;
    private List<URI> addresses = List.of();
    /** The time for the first attempt at each address, if the usual one would leave none for the last address. */
    private Optional<Duration> firstTimeout = Optional.empty();
    /** The index of the address in use. It changes only when a connection fails to open. */
    private int current;
    /** Why each address has failed since the machine last asked for a connection. */
    private final List<String> failures = new ArrayList<>();

    private final WormholeMachine machine;
    private final MachineDriver<WormholeInput, WormholeOutput> driver;
    private final MessageQueue<WormholeOutput> events;
    /** The current connection. Events of earlier connections are ignored. */
    private @Nullable ServerConnection connection;

    private final Pending<Boolean> ended;

    private final LinkLoop.Timer retryTimer;
    private final LinkLoop.Timer deadlineTimer;
    /** The failure to report at the caller's deadline, or null unless the first connection is being retried. */
    private @Nullable String failureAtDeadline;

    /** The reason why the last attempt at the first connection failed, or an empty string. */
    private String lastFailure = "";

    private final boolean waits;
    private final boolean expects;
    private final LinkLoop.Timer noticeTimer;
    private final LinkLoop.Timer partnerTimer;
    private final Optional<Duration> partnerTimeout;
    private boolean serverReached;

    MailboxSession(ProtocolHost host, TransferOptions options, WormholePlan plan) {
        this(host, options, plan, /* waits= */ true);
    }

    /** @param waits whether to claim a nameplate at which nobody waits yet, instead of ending the session */
    MailboxSession(ProtocolHost host, TransferOptions options, WormholePlan plan, boolean waits) {
        this.host = host;
        this.waits = waits;
        expects = plan.expects();
        machine = new WormholeMachine(plan);
        events = new MessageQueue<>(host);
        ended = host.pending();
        driver = MachineDriver.immediate(
                host.eventLoop(), machine, () -> handle(new WormholeInput.Tick()), this::perform);
        retryTimer = host.eventLoop().timer(this::connect);
        deadlineTimer = host.eventLoop().timer(this::onDeadline);
        noticeTimer = host.eventLoop().timer(() -> events.put(new WormholeOutput.Notice(WAITING)));
        partnerTimeout = options.partnerTimeout().filter(any -> expects || !plan.again());
        partnerTimer = host.eventLoop().timer(this::onPartnerMissing);
        if (options.hasServer()) {
            begin(options);
        } else {
            host.spawn("the search for a mailbox server", () -> findServer(options));
        }
    }

    private void findServer(TransferOptions options) {
        try {
            options.complete();
            begin(options);
        } catch (PeerException none) {
            host.eventLoop().execute(() -> handle(new WormholeInput.Disconnected(String.valueOf(none.getMessage()))));
        }
    }

    private void begin(TransferOptions options) {
        long startNs = host.eventLoop().nowNs();
        List<URI> servers = options.serverAddresses();
        Optional<Duration> timeout = options.serverTimeout();
        host.eventLoop().execute(() -> {
            if (ended.isDone()) {
                return;
            }
            addresses = servers;
            firstTimeout = timeout.map(total -> total.dividedBy(servers.size()))
                    .filter(share -> servers.size() > 1 && share.compareTo(FIRST_TIMEOUT) < 0);
            timeout.ifPresent(total -> retryFor(total, startNs));
            connect();
        });
    }

    // ---- on the host's event loop

    /** The server's list cannot tell whether the other side is there: it may be withheld, or name a client that was killed. */
    private void awaitPartner() {
        serverReached = true;
        long nowNs = host.eventLoop().nowNs();
        noticeTimer.at(expects ? nowNs + NOTICE_DELAY_NS : Env.NEVER);
        partnerTimeout.ifPresent(timeout -> partnerTimer.at(nowNs + timeout.toNanos()));
    }

    private void stopAwaitingPartner() {
        noticeTimer.at(Env.NEVER);
        partnerTimer.at(Env.NEVER);
    }

    private void onPartnerMissing() {
        events.put(new WormholeOutput.Failed(
                WormholeFailure.DESERTED,
                "the other side has not used the code within " + Timeouts.text(partnerTimeout.orElseThrow())
                        + "; check the code and that the other side is still waiting, or create a new code"));
    }

    private void retryFor(Duration timeout, long startNs) {
        failureAtDeadline = "the mailbox server " + MailboxUrl.host(addresses.getLast())
                + " could not be reached within " + Timeouts.text(timeout);
        deadlineTimer.at(startNs + timeout.toNanos());
    }

    private void stopRetrying() {
        failureAtDeadline = null;
        lastFailure = "";
        retryTimer.at(Env.NEVER);
        deadlineTimer.at(Env.NEVER);
    }

    private void onDeadline() {
        String reason = failureAtDeadline + (lastFailure.isEmpty() ? "" : " (an earlier attempt: " + lastFailure + ")");
        stopRetrying();
        perform(new WormholeOutput.Disconnect());
        handle(new WormholeInput.Disconnected(reason));
    }

    private void handle(WormholeInput input) {
        driver.feed(input);
    }

    private void perform(WormholeOutput output) {
        switch (output) {
            case WormholeOutput.Connect connect -> connect();
            case WormholeOutput.Send(String text) -> {
                if (connection != null) {
                    connection.send(text);
                }
            }
            case WormholeOutput.Disconnect disconnect -> {
                if (connection != null) {
                    connection.end();
                }
                connection = null;
            }
            case WormholeOutput.Notice o -> events.put(o);
            case WormholeOutput.Named o -> events.put(o);
            case WormholeOutput.NobodyYet o -> {
                if (!waits) {
                    perform(new WormholeOutput.Disconnect());
                    end(o);
                }
            }
            case WormholeOutput.Agreed o -> {
                stopAwaitingPartner();
                events.put(o);
            }
            case WormholeOutput.Heard o -> events.put(o);
            case WormholeOutput.Closed o -> end(o);
            case WormholeOutput.Failed o -> end(o);
        }
    }

    private void end(WormholeOutput last) {
        stopRetrying();
        stopAwaitingPartner();
        ended.complete(true);
        events.put(last);
    }

    private void connect() {
        failures.clear();
        dial();
    }

    private void dial() {
        ServerConnection made = new ServerConnection();
        connection = made;
        try {
            made.begin(InternalHost.of(host).openWebSocket(addresses.get(current), made));
        } catch (PeerException refused) {
            host.eventLoop().execute(() -> made.onClosed(String.valueOf(refused.getMessage())));
        }
    }

    /** One connection to the server. */
    private final class ServerConnection implements TextLink.Handler {
        private @Nullable TextLink link;
        private volatile boolean opened;

        /** The first attempt is short, so that a blocked address is skipped soon. Later ones allow for a slow server. */
        @Override
        public Optional<Duration> connectTimeout() {
            return lastFailure.isEmpty() ? firstTimeout : Optional.of(RETRY_TIMEOUT);
        }

        void begin(TextLink made) {
            link = made;
        }

        void send(String text) {
            if (link != null) {
                link.send(text);
            }
        }

        void end() {
            if (link != null) {
                link.close();
            }
        }

        private void deliver(WormholeInput input) {
            host.eventLoop().execute(() -> {
                if (connection == this) {
                    if (input instanceof WormholeInput.Received) {
                        stopRetrying();
                        if (!serverReached) {
                            awaitPartner();
                        }
                    }
                    handle(input);
                }
            });
        }

        @Override
        public void opened() {
            opened = true;
            deliver(new WormholeInput.Connected());
        }

        @Override
        public void received(String text) {
            deliver(new WormholeInput.Received(text));
        }

        @Override
        public void closed(String reason) {
            host.eventLoop().execute(() -> onClosed(reason));
        }

        private void onClosed(String reason) {
            if (connection != this) {
                return;
            }
            connection = null;
            if (opened && failureAtDeadline == null) {
                handle(new WormholeInput.Disconnected(reason));
                return;
            }
            failures.add(reason);
            current = (current + 1) % addresses.size();
            if (failures.size() < addresses.size()) {
                dial();
            } else if (failureAtDeadline != null) {
                lastFailure = String.join("; ", failures);
                retryTimer.at(host.eventLoop().nowNs() + RETRY_DELAY_NS);
            } else {
                handle(new WormholeInput.Disconnected(String.join("; ", failures)));
            }
        }
    }

    // ---- for the blocking thread

    MessageQueue<WormholeOutput> events() {
        return events;
    }

    void send(Map<String, @Nullable Object> message) {
        host.eventLoop().execute(() -> handle(new WormholeInput.Say(message)));
    }

    void closeInBackground() {
        host.spawn("closing the mailbox", this::close);
    }

    /** Closes the mailbox, and waits a few seconds for earlier messages to reach the server. */
    @Override
    public void close() {
        host.eventLoop().execute(() -> handle(new WormholeInput.Close()));
        if (ended.await(CLOSE_TIMEOUT).isEmpty()) {
            // Otherwise the reading thread would wait until the server is back.
            events.put(new WormholeOutput.Closed());
        }
    }
}
