package dev.starling.node.host;

import dev.starling.core.Bytes;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.serving.InFlight;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.net.tunnel.TunnelAddress;
import dev.starling.net.tunnel.Tunnels;
import dev.starling.node.control.ControlChannel;
import dev.starling.node.control.ControlFrame.Message;
import dev.starling.node.control.StreamBridge;
import dev.starling.node.fleet.Membership;
import dev.starling.node.profile.TunnelDeclaration;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.Subscription;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.reach.Ticket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Answers the requests of the {@link ControlProtocol} in one process. This class is thread-safe. */
final class ControlServer {
    /** Each connection costs a file descriptor. This admits 4,096 streams, as a forwarded port does, and their registrations. */
    private static final int CONNECTIONS_MAX = 5000;

    private static final Duration ACCEPT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration REACHABILITY_POLL = Duration.ofSeconds(5);

    /** A stream that waits for its client to connect, and is then carried until {@code done}. */
    private record Incoming(CompletableFuture<ControlChannel> channel, CountDownLatch done) {}

    private final Map<String, Incoming> incoming = new ConcurrentHashMap<>();
    private final AtomicLong numbers = new AtomicLong();
    private final Set<ControlChannel> connections = new HashSet<>();
    /** The connections that end when this process stops being the host. Open streams are not among them. */
    private final Set<ControlChannel> registrations = new HashSet<>();

    private final String name;
    private @Nullable ProfileHost host;
    private volatile Runnable handOver = () -> {};
    private volatile Runnable reload = () -> {};
    private volatile Optional<Runnable> stop = Optional.empty();
    private volatile Supplier<List<String>> status = List::of;
    private volatile Map<String, LocalService> services = Map.of();

    /** @param name the name of this process, for messages */
    ControlServer(String name) {
        this.name = name;
    }

    void status(Supplier<List<String>> lines) {
        status = lines;
    }

    void offer(Map<String, LocalService> byName) {
        services = byName;
    }

    void onStop(Runnable task) {
        stop = Optional.of(task);
    }

    void onReload(Runnable task) {
        reload = task;
    }

    /** Starts accepting requests for a host. */
    synchronized void attach(ProfileHost value, Runnable onHandOver) {
        host = value;
        handOver = onHandOver;
    }

    /** Ends the clients' registrations, which makes them look for the next host. */
    synchronized void detach() {
        host = null;
        handOver = () -> {};
        registrations.forEach(ControlChannel::close);
    }

    synchronized void close() {
        detach();
        connections.forEach(ControlChannel::close);
    }

    /** Serves one connection to its end. */
    void serve(ControlChannel channel) {
        try (channel) {
            try {
                boolean admitted = admit(channel);
                Message request = channel.receiveMessage();
                if (!admitted) {
                    throw new PeerException(
                            PeerException.Code.BUSY,
                            "the profile's host already serves " + CONNECTIONS_MAX
                                    + " connections of other commands; end some of them");
                }
                answer(ControlProtocol.unwrap(request, name), channel);
            } catch (PeerException e) {
                channel.send(Message.failure(e));
            } catch (IllegalArgumentException e) {
                channel.send(Message.failure(ControlChannel.incompatible(String.valueOf(e.getMessage()))));
            }
        } catch (PeerException clientHasLeft) {
            // Whatever it had set up has been closed.
        } finally {
            forget(channel);
        }
    }

    private synchronized boolean admit(ControlChannel channel) {
        connections.add(channel);
        return connections.size() <= CONNECTIONS_MAX;
    }

    private synchronized void forget(ControlChannel channel) {
        connections.remove(channel);
        registrations.remove(channel);
    }

    private synchronized ProfileHost host() {
        if (host == null) {
            throw new PeerException(PeerException.Code.CLOSED, "that process is not the profile's host at the moment");
        }
        return host;
    }

    private synchronized ProfileHost register(ControlChannel channel) {
        ProfileHost current = host();
        registrations.add(channel);
        return current;
    }

    private void answer(Message request, ControlChannel channel) {
        switch (request.verb()) {
            case ControlProtocol.STATUS -> channel.send(new Message(ControlProtocol.OK, status.get()));
            case ControlProtocol.HAND_OVER -> {
                handOver.run();
                channel.send(Message.of(ControlProtocol.OK));
            }
            case ControlProtocol.RELOAD -> {
                reload.run();
                channel.send(Message.of(ControlProtocol.OK));
            }
            case ControlProtocol.REMOVAL -> {
                Membership signed =
                        Membership.decode(Bytes.wrap(Base64.getDecoder().decode(request.argument(1))));
                RemovalProgress progress = host().spreadRemoval(signed, PeerId.parse(request.argument(0)));
                List<String> response = new ArrayList<>(progress.unconfirmed());
                progress.seeds().forEach(seed -> response.add(ControlProtocol.SEED_PREFIX + seed));
                channel.send(new Message(ControlProtocol.OK, response));
            }
            case ControlProtocol.STOP -> {
                Runnable task = stop.orElseThrow(
                        () -> new PeerException(PeerException.Code.UNSUPPORTED, name + " is not a service"));
                channel.send(Message.of(ControlProtocol.OK));
                task.run();
            }
            case ControlProtocol.WATCH -> watch(register(channel).peer(), channel);
            case ControlProtocol.CHECK -> {
                host().check(ControlProtocol.service(request));
                channel.send(Message.of(ControlProtocol.OK));
            }
            case ControlProtocol.PING ->
                channel.send(ControlProtocol.pong(host().ping(
                                Ticket.parse(request.argument(0)),
                                Duration.ofMillis(Long.parseLong(request.argument(1))),
                                Duration.ofMillis(Long.parseLong(request.argument(2))))));
            case ControlProtocol.OPEN -> open(host(), request, channel);
            case ControlProtocol.FORWARD -> forward(register(channel), request, channel);
            case ControlProtocol.EXPOSE -> expose(register(channel), request, channel);
            case ControlProtocol.SERVE -> serveService(register(channel), request, channel);
            case ControlProtocol.ACCEPT -> accept(request.argument(0), channel);
            case ControlProtocol.LOCAL -> serveLocally(request, channel);
            default -> throw ControlChannel.incompatible("the request \"" + request.verb() + "\" is unknown");
        }
    }

    private void serveLocally(Message request, ControlChannel channel) {
        LocalService service = services.get(request.argument(0));
        if (service == null) {
            throw LocalService.unavailable(name + " does not have the " + request.argument(0));
        }
        channel.send(Message.of(ControlProtocol.OK));
        CompletableFuture<Boolean> cancelled = new CompletableFuture<>();
        Thread.startVirtualThread(() -> {
            try {
                var _ = channel.receive();
            } catch (PeerException closed) {
                // A client sends nothing more, so this is the usual end.
            }
            cancelled.complete(true);
        });
        service.serve(new Message(request.argument(1), request.argumentsFrom(2)), channel::send, cancelled);
        channel.send(Message.of(ControlProtocol.OK));
    }

    /**
     * Confirms a request, and blocks until the connection ends, which is reported as an exception.
     *
     * @param service what the request has set up, which the client may drain
     */
    private static void hold(ControlChannel channel, Subscription service, String... results) {
        channel.send(Message.of(ControlProtocol.OK, results));
        while (true) {
            if (channel.receive() instanceof Message message && message.is(ControlProtocol.DRAIN)) {
                Duration timeout = Duration.ofMillis(Long.parseLong(message.argument(0)));
                // This thread must still notice the end of the connection, and a request with an earlier deadline.
                Thread.startVirtualThread(() -> channel.post(ControlProtocol.message(service.drain(timeout))));
            }
        }
    }

    /** A client that does not read loses notices, and never delays a connection. */
    private static Consumer<TunnelNotice> noticesTo(ControlChannel channel, ProfileHost host) {
        return notice -> {
            if (!channel.post(ControlProtocol.message(notice))) {
                ProtocolHost.of(host.peer()).incrementCounter("control-notice-dropped");
            }
        };
    }

    private static void watch(Peer peer, ControlChannel channel) {
        Thread.startVirtualThread(() -> {
            try {
                while (channel.isOpen()) {
                    if (peer.awaitReachable(REACHABILITY_POLL)) {
                        channel.send(new Message(
                                ControlProtocol.REACHED,
                                peer.addresses().stream()
                                        .map(Multiaddr::toString)
                                        .toList()));
                        return;
                    }
                }
            } catch (PeerException closed) {
                // The peer or the client has ended.
            }
        });
        hold(channel, (Registration) () -> {});
    }

    private static void open(ProfileHost host, Message request, ControlChannel channel) {
        ServiceRequest service = ControlProtocol.service(request);
        try (TunnelHost.OpenService open = host.open(service, noticesTo(channel, host));
                // The stream can finish before its last bytes have reached the client.
                InFlight.Work _ = InternalHost.of(ProtocolHost.of(host.peer()))
                        .inFlight()
                        .hold(Tunnels.protocol(service.name()))) {
            carry(channel, open.stream(), open::awaitFinished);
        }
    }

    private static void carry(ControlChannel channel, Stream stream, Runnable awaitFinished) {
        try {
            channel.send(Message.of(ControlProtocol.OK));
        } catch (PeerException clientHasLeft) {
            stream.reset();
            throw clientHasLeft;
        }
        StreamBridge.run(channel, stream, awaitFinished);
    }

    private static void forward(ProfileHost host, Message request, ControlChannel channel) {
        TunnelAddress local = TunnelAddress.parse(request.argument(ControlProtocol.SERVICE_ARGUMENTS));
        try (TunnelHost.OpenForward open =
                host.forward(ControlProtocol.service(request), local, noticesTo(channel, host))) {
            hold(channel, open, TunnelDeclaration.text(open.localAddress()));
        }
    }

    private static void expose(ProfileHost host, Message request, ControlChannel channel) {
        Subscription service = host.expose(
                ControlProtocol.declaration(request),
                ControlProtocol.duration(request.argument(0)),
                noticesTo(channel, host));
        try (service) {
            hold(channel, service);
        }
    }

    private void serveService(ProfileHost host, Message request, ControlChannel channel) {
        Subscription service = host.serve(
                request.argument(0),
                List.copyOf(request.argumentsFrom(1)),
                (caller, stream) -> pass(caller, stream, channel));
        try (service) {
            hold(channel, service);
        }
    }

    /** Announces a stream to the client that serves it, and carries it on the connection that the client then opens. */
    private void pass(PeerId caller, Stream stream, ControlChannel registration) {
        String number = String.valueOf(numbers.incrementAndGet());
        Incoming waiting = new Incoming(new CompletableFuture<>(), new CountDownLatch(1));
        incoming.put(number, waiting);
        try {
            registration.post(Message.of(ControlProtocol.INCOMING, number, caller.toString()));
            carry(
                    waiting.channel()
                            .orTimeout(ACCEPT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                            .join(),
                    stream,
                    () -> {});
        } catch (CompletionException timeout) {
            throw new PeerException(
                    PeerException.Code.TIMEOUT,
                    "the command that serves this service does not respond; it may be suspended",
                    timeout);
        } finally {
            incoming.remove(number);
            waiting.done().countDown();
        }
    }

    private void accept(String number, ControlChannel channel) {
        Incoming waiting = incoming.get(number);
        if (waiting == null || !waiting.channel().complete(channel)) {
            throw new PeerException(PeerException.Code.RESET, "the stream was reset before it was accepted");
        }
        try {
            waiting.done().await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
