package dev.starling.node.host;

import dev.starling.encoding.PeerId;
import dev.starling.net.tunnel.TunnelAddress;
import dev.starling.net.tunnel.Tunnels;
import dev.starling.node.control.ControlChannel;
import dev.starling.node.control.ControlFrame.Message;
import dev.starling.node.control.ControlStream;
import dev.starling.node.fleet.Membership;
import dev.starling.node.profile.RunningCommand;
import dev.starling.node.profile.TunnelDeclaration;
import dev.starling.peer.DrainReport;
import dev.starling.peer.DrainReport.CutOff;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.Subscription;
import dev.starling.reach.Ticket;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Another process of the same profile, used through its control socket. Methods throw {@link PeerException} with {@code CLOSED} if that
 * process has ended or is no longer the host. This class is thread-safe, and uses no cryptography and no network library.
 */
public final class ControlClient implements TunnelHost, AutoCloseable {
    /** The time limit for requests that involve no other peer. */
    private static final Duration LOCAL_TIMEOUT = Duration.ofSeconds(10);

    /** Opening a stream has this many steps, each with the request's timeout: the dial, the access request and the stream. */
    private static final int OPEN_STEPS = 3;

    /** The time for hole punching, and for a busy machine. */
    private static final Duration OPEN_MARGIN = Duration.ofSeconds(15);

    private static final Duration FLUSH_WAIT = Duration.ofSeconds(5);

    /** The time beyond a drain's timeout after which the host counts as suspended. */
    private static final Duration DRAIN_MARGIN = Duration.ofSeconds(2);

    private static final DrainReport UNANSWERED =
            new DrainReport(List.of(new CutOff("service of an unresponsive host", Optional.empty(), false)), 0);

    private static final DrainReport HOST_ENDED =
            new DrainReport(List.of(new CutOff("service of a host that has ended", Optional.empty(), false)), 0);

    private final RunningCommand process;
    private final Path socket;
    private final Consumer<String> problems;
    private final Set<ControlChannel> registrations = ConcurrentHashMap.newKeySet();
    private final Set<ControlStream> streams = ConcurrentHashMap.newKeySet();

    /** @param problems receives the failures of handlers */
    ControlClient(RunningCommand process, Path socket, Consumer<String> problems) {
        this.process = process;
        this.socket = socket;
        this.problems = problems;
    }

    /** Returns the record of the other process. */
    public RunningCommand process() {
        return process;
    }

    private record Exchange(ControlChannel channel, Message response) {}

    /** Sends a request on a new connection. Events can overtake the response. */
    private Exchange send(Message request, Duration timeout, Consumer<Message> events) {
        Message versioned = ControlProtocol.wrap(request, Math.min(ControlProtocol.VERSION, process.protocol()));
        ControlChannel channel = ControlChannel.connect(socket);
        try {
            return new Exchange(channel, channel.request(versioned, ControlProtocol.OK, events, timeout));
        } catch (PeerException e) {
            boolean silent = e.code() == PeerException.Code.TIMEOUT && !channel.isOpen();
            channel.close();
            throw silent
                    ? PeerException.withSubcode(
                            e.code(),
                            LOCAL_HOST,
                            process.command() + " on this machine does not answer; it may be suspended or overloaded")
                    : e;
        }
    }

    private Message call(Message request, Duration timeout) {
        Exchange exchange = send(request, timeout, event -> {});
        exchange.channel().close();
        return exchange.response();
    }

    /** Sends a request that lasts until its connection ends, and passes on the events that follow. */
    private Exchange register(Message request, Consumer<Message> events, Runnable ended) {
        Exchange exchange = send(request, LOCAL_TIMEOUT, events);
        ControlChannel channel = exchange.channel();
        registrations.add(channel);
        Thread.ofVirtual().name("control events").start(() -> {
            try (channel) {
                while (true) {
                    events.accept(channel.receiveMessage());
                }
            } catch (PeerException closed) {
                registrations.remove(channel);
                ended.run();
            }
        });
        return exchange;
    }

    /** Something that the host runs for this client until its connection ends. */
    private final class RemoteRegistration implements OpenForward {
        private final CompletableFuture<DrainReport> drained = new CompletableFuture<>();
        private final Exchange exchange;

        RemoteRegistration(Message request, Consumer<Message> events) {
            exchange = register(
                    request,
                    message -> {
                        if (message.is(ControlProtocol.DRAINED)) {
                            drained.complete(ControlProtocol.report(message));
                        } else {
                            events.accept(message);
                        }
                    },
                    () -> drained.complete(HOST_ENDED));
        }

        /** Only the response to a forward has an address. */
        @Override
        public TunnelAddress localAddress() {
            return TunnelAddress.parse(exchange.response().argument(0));
        }

        @Override
        public DrainReport drain(Duration timeout) {
            exchange.channel().post(ControlProtocol.drain(timeout));
            DrainReport report = drained.completeOnTimeout(
                            UNANSWERED, timeout.plus(DRAIN_MARGIN).toMillis(), TimeUnit.MILLISECONDS)
                    .join();
            close();
            return report;
        }

        @Override
        public void close() {
            exchange.channel().close();
        }
    }

    private static Consumer<Message> onlyNotices(Consumer<TunnelNotice> notices) {
        return message -> ControlProtocol.notice(message).ifPresent(notices);
    }

    /** Returns the process's lines for {@code starling status}. */
    public List<String> status(Duration timeout) {
        return call(Message.of(ControlProtocol.STATUS), timeout).arguments();
    }

    /** Pings a peer on the connection that tunnels use. It connects first if necessary, and throws if that fails. */
    public HostStatus.Route ping(Ticket peer, Duration connectTimeout, Duration timeout) {
        return ControlProtocol.route(call(
                ControlProtocol.ping(peer, connectTimeout, timeout),
                connectTimeout.plus(timeout).plus(LOCAL_TIMEOUT)));
    }

    /** Blocks until {@code up} has applied the profile's files. */
    public void reload() {
        call(Message.of(ControlProtocol.RELOAD), LOCAL_TIMEOUT);
    }

    @Override
    public RemovalProgress spreadRemoval(Membership signed, PeerId removed) {
        String state = Base64.getEncoder()
                .encodeToString(signed.withoutConfirmations().encode().toArray());
        List<String> response = call(Message.of(ControlProtocol.REMOVAL, removed.toString(), state), LOCAL_TIMEOUT)
                .arguments();
        return new RemovalProgress(
                response.stream()
                        .filter(one -> !one.startsWith(ControlProtocol.SEED_PREFIX))
                        .toList(),
                response.stream()
                        .filter(one -> one.startsWith(ControlProtocol.SEED_PREFIX))
                        .map(one -> one.substring(ControlProtocol.SEED_PREFIX.length()))
                        .toList());
    }

    /** Asks a service to shut down as on SIGTERM, and does not wait for that. */
    public void stop() {
        call(Message.of(ControlProtocol.STOP), LOCAL_TIMEOUT);
    }

    /** Blocks until the process has given up the identity. */
    void requestHandOver() {
        call(Message.of(ControlProtocol.HAND_OVER), LOCAL_TIMEOUT);
    }

    /**
     * Observes the host until this client is closed.
     *
     * @param reached receives the host's addresses when other networks can reach it
     * @param ended is called once, when the process stops being the host or this client is closed
     */
    public void watch(Consumer<List<String>> reached, Runnable ended) {
        register(
                Message.of(ControlProtocol.WATCH),
                message -> {
                    if (message.is(ControlProtocol.REACHED)) {
                        reached.accept(message.arguments());
                    }
                },
                ended);
    }

    private static Duration limitFor(ServiceRequest service) {
        return service.timeout().multipliedBy(OPEN_STEPS).plus(OPEN_MARGIN);
    }

    @Override
    public void check(ServiceRequest service) {
        call(ControlProtocol.request(ControlProtocol.CHECK, service), limitFor(service));
    }

    @Override
    public OpenService open(ServiceRequest service, Consumer<TunnelNotice> notices) {
        ControlStream stream = openStream(
                ControlProtocol.request(ControlProtocol.OPEN, service),
                service.name(),
                limitFor(service),
                onlyNotices(notices));
        return new OpenService() {
            @Override
            public Stream stream() {
                return stream;
            }

            @Override
            public void awaitFinished() {
                stream.awaitFinished();
            }

            @Override
            public void close() {
                // The notices end with the stream.
            }
        };
    }

    private ControlStream openStream(Message request, String service, Duration timeout, Consumer<Message> events) {
        String protocol = Tunnels.protocol(service);
        ControlStream stream = new ControlStream(send(request, timeout, events).channel(), protocol, events);
        streams.add(stream);
        var _ = stream.released().thenRun(() -> streams.remove(stream));
        return stream;
    }

    @Override
    public OpenForward forward(ServiceRequest service, TunnelAddress local, Consumer<TunnelNotice> notices) {
        return new RemoteRegistration(
                ControlProtocol.request(ControlProtocol.FORWARD, service, TunnelDeclaration.text(local)),
                onlyNotices(notices));
    }

    @Override
    public Subscription expose(
            TunnelDeclaration tunnel, Optional<Duration> resumeTimeout, Consumer<TunnelNotice> notices) {
        return new RemoteRegistration(ControlProtocol.expose(tunnel, resumeTimeout), onlyNotices(notices));
    }

    @Override
    public Subscription serve(String service, List<String> allowed, Handler handler) {
        return new RemoteRegistration(
                ControlProtocol.message(ControlProtocol.SERVE, List.of(service), allowed), message -> {
                    if (message.is(ControlProtocol.INCOMING)) {
                        Thread.ofVirtual().name(service).start(() -> accept(service, message, handler));
                    }
                });
    }

    private void accept(String service, Message incoming, Handler handler) {
        ControlStream stream;
        try {
            stream = openStream(
                    Message.of(ControlProtocol.ACCEPT, incoming.argument(0)), service, LOCAL_TIMEOUT, event -> {});
        } catch (PeerException gone) {
            // The host has reset the stream, which its caller sees.
            return;
        }
        try {
            handler.serve(PeerId.parse(incoming.argument(1)), stream);
            stream.close();
        } catch (IOException | PeerException e) {
            if (!stream.isClosing()) {
                stream.reset();
            }
        } catch (Exception e) {
            stream.reset();
            problems.accept("the handler of the service " + service + " failed (" + e + ")");
        }
    }

    /** Waits briefly until the host has the data of closed streams. Then it resets the other streams and ends all registrations. */
    @Override
    public void close() {
        CompletableFuture.allOf(streams.stream()
                        .filter(ControlStream::isClosing)
                        .map(ControlStream::released)
                        .toArray(CompletableFuture[]::new))
                .completeOnTimeout(null, FLUSH_WAIT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        streams.forEach(ControlStream::reset);
        registrations.forEach(ControlChannel::close);
    }
}
