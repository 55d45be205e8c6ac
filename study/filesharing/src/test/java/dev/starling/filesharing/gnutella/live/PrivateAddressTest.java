package dev.starling.filesharing.gnutella.live;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import dev.starling.filesharing.gnutella.GnutellaCodec;
import dev.starling.filesharing.gnutella.GnutellaConfig.Role;
import dev.starling.filesharing.gnutella.GnutellaMessage;
import dev.starling.filesharing.gnutella.GnutellaMessage.Ping;
import dev.starling.filesharing.gnutella.GnutellaMessage.Pong;
import dev.starling.filesharing.gnutella.GnutellaMessage.Push;
import dev.starling.filesharing.gnutella.GnutellaMessage.Query;
import dev.starling.filesharing.gnutella.GnutellaMessage.QueryHit;
import dev.starling.filesharing.gnutella.GnutellaMessage.Result;
import dev.starling.filesharing.gnutella.Guid;
import dev.starling.filesharing.transfer.Downloads;
import dev.starling.filesharing.transfer.FileDownload;
import dev.starling.filesharing.transfer.MemoryShare;
import dev.starling.filesharing.transfer.SharedFiles;
import dev.starling.internal.core.http.HeadReader;
import dev.starling.internal.core.http.HttpException;
import dev.starling.internal.host.runner.ByteLink;
import dev.starling.internal.host.runner.TimedDial;
import dev.starling.internal.host.spi.InternalWorld;
import dev.starling.overlay.live.TrafficCounter;
import dev.starling.peer.Peer;
import dev.starling.peer.protocol.LinkAcceptor;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedHost;
import dev.starling.sim.SimulatedWorld;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A scripted peer names a service in a simulated home network, and the test counts the connections that the service gets. */
class PrivateAddressTest {
    private static final int PORT = 6346;
    private static final Guid SEARCH = new Guid(5, 5);

    enum Carrier {
        PONG,
        X_TRY,
        HIT,
        PUSH
    }

    enum Source {
        /** A public neighbour that claims to filter addresses. */
        INTERNET,
        /** The same peer behind a Starling servent in the LAN. */
        INTERNET_THROUGH_LAN,
        /** A LAN neighbour that relays whatever it receives. */
        UNFILTERED_LAN,
        FILTERED_LAN
    }

    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private final Peer resident = world.nextNat(NatKind.PRC).peer(options -> {});
    private final List<Servent> servents = new ArrayList<>();
    private int connections;

    static Stream<Arguments> cases() {
        return Stream.of(Source.values())
                .flatMap(source -> Stream.of(Carrier.values())
                        .flatMap(carrier -> Stream.of(0, 1).map(hops -> Arguments.of(source, carrier, hops))));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void only_a_lan_neighbour_that_filters_can_name_a_private_address(Source source, Carrier carrier, int hops) {
        run(source, carrier, hops, 8080);
        assertThat(connections > 0).isEqualTo(source == Source.FILTERED_LAN);
    }

    @Test
    void a_privileged_port_is_refused_and_counted() {
        run(Source.FILTERED_LAN, Carrier.PUSH, 1, 631);
        assertThat(connections).isZero();
        assertThat(servents.getFirst().filtered()).isOne();
    }

    @Test
    void a_servent_does_not_become_its_own_neighbour() {
        SimulatedHost host = inLan("servent");
        start(host, host);
        world.run(ofSeconds(10));
        assertThat(servents.getFirst().neighbours()).isEmpty();
    }

    private void run(Source source, Carrier carrier, int hops, int servicePort) {
        SimulatedHost service = inLan("service");
        listen(service, servicePort, link -> {
            connections++;
            return TimedDial.discard(link);
        });
        Endpoint target = new Endpoint(service.ip(), servicePort);
        SimulatedHost scripted = source == Source.INTERNET || source == Source.INTERNET_THROUGH_LAN
                ? world.newHost("scripted")
                : inLan("scripted");
        listen(scripted, PORT, link -> ByteLink.begin(link, new Script(source, carrier, hops, target)));
        SimulatedHost first = inLan("first");
        start(first, scripted);
        if (source == Source.INTERNET_THROUGH_LAN) {
            start(inLan("second"), first);
        }
        world.run(ofSeconds(5));
        servents.getLast().search(SEARCH, "bait");
        world.run(ofSeconds(20));
    }

    private SimulatedHost inLan(String name) {
        return world.nextInSameLan(resident).newHost(name);
    }

    private void listen(SimulatedHost host, int port, LinkAcceptor acceptor) {
        host.spawn(
                "listener",
                () -> InternalWorld.of(world)
                        .newLinkDriver()
                        .listen(Multiaddr.parse("/ip4/0.0.0.0/tcp/" + port), acceptor));
    }

    private void start(SimulatedHost host, SimulatedHost bootstrap) {
        host.spawn("servent", () -> {
            SharedFiles files = new SharedFiles(world, MemoryShare.filled("song.ogg", 10), report -> {});
            servents.add(new Servent(
                    world,
                    0,
                    Role.ULTRAPEER,
                    new Servent.Settings(Multiaddr.parse("/ip4/0.0.0.0/tcp/" + PORT), true, false, false, ofSeconds(1)),
                    files,
                    files,
                    new SplittableRandom(servents.size()),
                    new TrafficCounter(),
                    () -> List.of(new Endpoint(bootstrap.ip(), PORT)),
                    this::download));
            servents.getLast().join();
        });
    }

    private void download(Servent servent, QueryHit hit) {
        Downloads.RemoteFile file = new Downloads.RemoteFile(1, "bait", 10);
        FileDownload.begin(
                world,
                new FileDownload.Plan(file, MemoryShare.PIECE_BYTES, Optional.empty(), Downloads::gnutella),
                new MemoryShare("copy", 10),
                List.of(new FileDownload.Source(hit.address(), file, servent.connector(hit, 1))));
    }

    private static final class Script implements ByteLink.Handler {
        private final Source source;
        private final Carrier carrier;
        private final int hops;
        private final Endpoint target;
        private final HeadReader reader = new HeadReader();
        private int heads;

        Script(Source source, Carrier carrier, int hops, Endpoint target) {
            this.source = source;
            this.carrier = carrier;
            this.hops = hops;
            this.target = target;
        }

        @Override
        public void begin(ByteLink link) {
            link.send(Bytes.utf8("GNUTELLA/0.6 "
                            + (carrier == Carrier.X_TRY ? "503 Full\r\nX-Try-Ultrapeers: " + target : "200 OK")
                            + (source == Source.UNFILTERED_LAN ? "" : "\r\nX-Private-Address-Filter: 0.1")
                            + "\r\nListen-IP: " + target
                            + "\r\nX-Ultrapeer: True\r\n\r\n")
                    .toArray());
        }

        @Override
        public void received(ByteLink link, ByteBuffer data) {
            if (heads < 2) {
                try {
                    heads += reader.read(data) == null ? 0 : 1;
                } catch (HttpException e) {
                    throw new UncheckedIOException(e);
                }
                return;
            }
            GnutellaMessage response = switch (GnutellaCodec.read(data)) {
                case Ping ping
                when carrier == Carrier.PONG -> new Pong(ping.guid(), 5, hops, target, 0, 0, Bytes.EMPTY);
                case Query query
                when carrier == Carrier.HIT ->
                    new QueryHit(
                            query.guid(),
                            5,
                            hops,
                            target,
                            56,
                            List.of(new Result(1, 10, Bytes.utf8("bait"), Bytes.EMPTY)),
                            Bytes.EMPTY,
                            new Guid(1, 1));
                case Query query
                when carrier == Carrier.PUSH ->
                    new Query(new Guid(2, 2), 3, 0, query.flags(), Bytes.utf8("song"), Bytes.EMPTY);
                case QueryHit hit -> new Push(new Guid(3, 3), 5, hops, hit.servent(), 1, target, Bytes.EMPTY);
                case null, default -> null;
            };
            if (response != null) {
                link.send(GnutellaCodec.encode(response).toArray());
            }
        }

        @Override
        public void closed(ByteLink link) {}
    }
}
