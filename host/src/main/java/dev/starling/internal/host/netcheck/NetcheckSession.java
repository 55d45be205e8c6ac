package dev.starling.internal.host.netcheck;

import dev.starling.config.TurnCredentials;
import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Machine;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.bootstrap.SeedTurnUser;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.internal.host.spi.InternalWorld;
import dev.starling.internal.nat.stun.NatCheckMachine;
import dev.starling.internal.nat.stun.StunCodec;
import dev.starling.internal.nat.stun.StunMessage;
import dev.starling.peer.Peer;
import dev.starling.peer.Pending;
import dev.starling.peer.World;
import dev.starling.peer.protocol.DatagramDriver;
import dev.starling.peer.protocol.DatagramJob;
import dev.starling.peer.protocol.DatagramRun;
import dev.starling.peer.protocol.Link;
import dev.starling.peer.protocol.LinkHandler;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.reach.Connectivity;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Runs the network probes of one check. Each method blocks. */
public final class NetcheckSession implements AutoCloseable {
    private static final Duration SLICE = Duration.ofMillis(50);
    private static final Duration TCP_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration SEED_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration ROUTER_LEASE = Duration.ofMinutes(2);
    private static final Duration ROUTER_TIMEOUT = Duration.ofSeconds(12);
    private static final String MAPPED_BY = "host.mapped-by-";
    private static final int DATAGRAM_BYTES_MAX = 2048;

    private final Runnable checkCancelled;
    private final World world;
    private final List<Endpoint> reflectors;

    /**
     * Takes ownership of a world.
     *
     * @param checkCancelled called regularly during each wait, which it ends by throwing
     */
    public NetcheckSession(World world, List<Endpoint> reflectors, Runnable checkCancelled) {
        this.checkCancelled = checkCancelled;
        this.world = world;
        this.reflectors = reflectors;
    }

    /** Runs a state machine until it emits its single result. */
    public <E> E runMachine(Machine<DatagramInput<Void>, DatagramOutput<E>> machine) {
        Pending<E> result = world.pending();
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        boolean v4 = reflectors.getFirst().ip().v4();
        Endpoint any = Endpoint.parse(v4 ? "0.0.0.0:0" : "[::]:0");
        try (DatagramDriver datagrams = world.newDatagramDriver()) {
            DatagramRun<Void> run = datagrams.open(new DatagramJob<>(
                    "netcheck", machine, List.of(any), DATAGRAM_BYTES_MAX, result::complete, failure::set));
            run.begin();
            while (true) {
                checkCancelled.run();
                if (failure.get() != null) {
                    throw new IllegalStateException(failure.get());
                }
                Optional<E> value = result.await(SLICE);
                if (value.isPresent()) {
                    return value.get();
                }
            }
        }
    }

    /**
     * Returns whether one of the servers accepts a TCP connection, which shows that it runs and only UDP is blocked.
     *
     * @param stun whether it must be a STUN server, so that any other response counts as a failure
     */
    public boolean reachesByTcp(List<Multiaddr> servers, boolean stun) {
        List<TcpProbe> probes = new ArrayList<>();
        try (LinkDriver links = InternalWorld.of(world).newLinkDriver()) {
            for (Multiaddr server : servers) {
                TcpProbe probe = new TcpProbe(stun);
                probes.add(probe);
                links.dial(
                        server.withoutPeerId().orElse(server), probe::opened, (code, reason) -> probe.verdict = false);
            }
            Duration until = world.elapsed().plus(TCP_TIMEOUT);
            while (probes.stream().noneMatch(TcpProbe::succeeded)
                    && probes.stream().anyMatch(probe -> probe.verdict == null)
                    && world.elapsed().compareTo(until) < 0) {
                checkCancelled.run();
                world.sleep(SLICE);
            }
            return probes.stream().anyMatch(TcpProbe::succeeded);
        }
    }

    /**
     * Returns the STUN endpoints that these seeds advertise, or an empty list after a timeout. Every relay has its own.
     */
    public List<Endpoint> reflectorsOf(List<Multiaddr> seeds) {
        try (Peer peer = world.peer(options -> {
            options.srp(false).listenByDefault(false);
            seeds.forEach(seed -> options.bootstrap(seed.toString()));
        })) {
            Duration until = world.elapsed().plus(SEED_TIMEOUT);
            while (Connectivity.stunServers(peer).isEmpty() && world.elapsed().compareTo(until) < 0) {
                checkCancelled.run();
                world.sleep(SLICE);
            }
            return Connectivity.stunServers(peer).stream()
                    .limit(NatCheckMachine.REFLECTORS_MAX)
                    .toList();
        }
    }

    /** Asks the seeds for the credentials of a TURN server, and returns empty after a timeout. */
    public Optional<TurnCredentials> turnUserOf(List<Multiaddr> seeds, Endpoint server) {
        SeedTurnUser user = new SeedTurnUser(server);
        Peer peer = world.peer(options -> {
            options.srp(false).listenByDefault(false).protocol(user);
            seeds.forEach(seed -> options.bootstrap(seed.toString()));
        });
        try (peer) {
            Duration until = world.elapsed().plus(SEED_TIMEOUT);
            while (user.current().isEmpty() && world.elapsed().compareTo(until) < 0) {
                checkCancelled.run();
                world.sleep(SLICE);
            }
            return user.current();
        }
    }

    /** Creates and removes a port mapping, and returns the protocol that worked, or {@code none}. */
    public String testPortMapping() {
        Pending<String> result = world.pending();
        try (Peer peer = world.peer(options -> options.srp(false)
                .listen("/ip4/0.0.0.0/tcp/0")
                .mapPorts(ROUTER_LEASE)
                .onPortMapping(result::complete))) {
            Duration until = world.elapsed().plus(ROUTER_TIMEOUT);
            while (result.await(SLICE).isEmpty() && world.elapsed().compareTo(until) < 0) {
                checkCancelled.run();
            }
            return peer.status().counters().keySet().stream()
                    .filter(name -> name.startsWith(MAPPED_BY))
                    .map(name -> name.substring(MAPPED_BY.length()))
                    .findFirst()
                    .orElse("none");
        }
    }

    public TurnServerCheck.Result testTurn(Endpoint server, String user, String password) {
        return TurnServerCheck.of(world, server, user, password, checkCancelled);
    }

    /** A TCP connection that only tests reachability and, optionally, the first byte of a STUN response. */
    private static final class TcpProbe implements LinkHandler {
        /** Not every STUN server answers over TCP. */
        private static final long SILENCE_NS = 2_000_000_000L;

        private final boolean stun;
        private volatile @Nullable Boolean verdict;

        TcpProbe(boolean stun) {
            this.stun = stun;
        }

        LinkHandler opened(Link link) {
            LinkLoop loop = link.loop();
            if (stun) {
                loop.execute(() -> {
                    link.write(ByteBuffer.wrap(StunCodec.encode(StunMessage.binding(loop.random()))));
                    link.flush();
                });
            }
            loop.timer(() -> decide(true)).at(loop.nowNs() + (stun ? SILENCE_NS : 0));
            return this;
        }

        boolean succeeded() {
            return Boolean.TRUE.equals(verdict);
        }

        private void decide(boolean right) {
            if (verdict == null) {
                verdict = right;
            }
        }

        /** Checks the first byte, which is 1 in a STUN response. */
        @Override
        public void received(ByteBuffer data) {
            if (data.hasRemaining()) {
                decide(!stun || data.get() == 1);
            }
            data.position(data.limit());
        }

        @Override
        public void pause() {}

        @Override
        public void sent(int bytes) {}

        @Override
        public void ended() {
            decide(!stun);
        }

        @Override
        public void closed(String code, String reason) {
            decide(!stun);
        }
    }

    @Override
    public void close() {
        world.close();
    }
}
