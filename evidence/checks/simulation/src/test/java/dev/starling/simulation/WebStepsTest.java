package dev.starling.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.internal.host.link.WebQuestion;
import dev.starling.internal.host.spi.InternalWorld;
import dev.starling.internal.ipfs.disk.IpfsDisk;
import dev.starling.internal.torrent.client.TorrentMaker;
import dev.starling.internal.transfer.disk.LocalContents;
import dev.starling.ipfs.FakeHttp;
import dev.starling.ipfs.Ipfs;
import dev.starling.ipfs.IpfsOptions;
import dev.starling.ipfs.IpfsPath;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.net.torrent.TorrentDownload;
import dev.starling.peer.Peer;
import dev.starling.peer.Stream;
import dev.starling.peer.World;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;

/**
 * Downloads whose only source is a web server. The simulator has no HTTP client, so a stream carries each request, and its faults reach the
 * download as those of the real client do.
 */
@Tag("large")
@Tag("steps")
final class WebStepsTest {
    private static final String WEB = "/web/1";
    private static final String URL = "http://files.example/";

    private final SampleFolder folder = new SampleFolder(2, 10_000);

    @SimulationTest(everyStep = true)
    void a_torrent_arrives_from_its_only_web_seed(Simulation simulation) throws IOException {
        Scenario scenario = new Scenario(simulation);
        Node origin = simulation.seedNode();
        folder.writeTo(origin);
        Path file = origin.folder().resolve("sample.torrent");
        try (LocalContents contents = LocalContents.of(SampleFolder.on(origin))) {
            byte[] plain = TorrentMaker.make(contents, 16 << 10, List.of(), false, _ -> {})
                    .encode();
            String last = "8:url-list" + URL.length() + ":" + URL + "e";
            Files.write(
                    file,
                    Bytes.concat(Bytes.of(plain, 0, plain.length - 1), Bytes.utf8(last))
                            .toArray());
        }
        Node server = server(simulation, scenario, _ -> path -> {
            try {
                return Files.readAllBytes(origin.folder().resolve(path.substring(1)));
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        });
        finish(simulation, scenario, node -> {
            Peer peer = TcpPeers.open(simulation, node);
            World world = withLinks(simulation.world(), () -> client(simulation, peer, TcpPeers.address(server)));
            scenario.complete("download", () -> {
                try (TorrentDownload download =
                        TorrentDownload.start(world, file, node.folder(), options -> options.dht(false))) {
                    node.cancelWith("close", download::close);
                    download.await();
                    folder.acknowledge(node);
                }
            });
        });
    }

    @SimulationTest(everyStep = true)
    void ipfs_content_arrives_from_its_only_gateway(Simulation simulation) throws IOException {
        Scenario scenario = new Scenario(simulation);
        List<Cid> roots = new ArrayList<>();
        folder.writeTo(simulation.seedNode());
        Node server = server(simulation, scenario, peer -> {
            Ipfs origin = Ipfs.on(peer, IpfsOptions.defaults().withoutDht());
            roots.add(origin.add(IpfsDisk.source(SampleFolder.on(simulation.seedNode()))));
            return path -> origin.block(IpfsPath.parse(path)).toArray();
        });
        finish(simulation, scenario, node -> {
            // The download has a peer of its own, which has no connection on which it could use Bitswap.
            Peer peer = simulation.world().peer(options -> options.srp(false));
            LinkDriver http = client(simulation, TcpPeers.open(simulation, node), TcpPeers.address(server));
            Ipfs ipfs = Ipfs.on(peer, FakeHttp.options(http, List.of(), List.of(URI.create(URL))));
            scenario.complete("download", () -> {
                if (!SampleFolder.isOn(node)) {
                    ipfs.get(IpfsPath.of(roots.getFirst()), IpfsDisk.destination(SampleFolder.on(node)));
                    folder.acknowledge(node);
                }
            });
        });
    }

    private void finish(Simulation simulation, Scenario scenario, Node.Program download) {
        Node client = scenario.warmUp().node("client", download);
        folder.watch(simulation, client);
        scenario.run(ofSeconds(3), ofMinutes(3), () -> {
            assertThat(scenario.completed()).isNotEmpty();
            assertThat(client).matches(SampleFolder::isOn);
        });
        Baseline.checkIdle(simulation);
        Baseline.checkClosed(simulation);
        // The invariant requires that an acknowledged download survives this.
        client.crash(ofDays(1));
    }

    /** Adds a server. At each start, it gets a function from the path of a URL to its content. */
    private static Node server(
            Simulation simulation, Scenario scenario, Function<Peer, Function<String, byte[]>> start) {
        return scenario.node("server", node -> {
            Peer peer = TcpPeers.open(simulation, node, TcpPeers::listen);
            Function<String, byte[]> content = start.apply(peer);
            peer.handle(WEB, stream -> {
                String path = new String(stream.readAll(1_000), UTF_8);
                scenario.work();
                stream.write(content.apply(path));
            });
        });
    }

    private static LinkDriver client(Simulation simulation, Peer peer, Multiaddr server) {
        return replace(LinkDriver.class, InternalWorld.of(simulation.world()).newLinkDriver(), "fetch", arguments -> {
            WebQuestion request = (WebQuestion) arguments[0];
            try (Stream stream = peer.open(server, WEB)) {
                stream.timeout(Scenario.TIMEOUT);
                stream.write(request.address().getPath().getBytes(UTF_8));
                stream.closeWrite();
                byte[] body = stream.readAll(1 << 20);
                int begin = (int) request.begin().orElse(0);
                return Arrays.copyOfRange(body, begin, Math.min(body.length, begin + request.bytesMax()));
            }
        });
    }

    /** Returns an object that differs from the original in one method. */
    private static <T> T replace(Class<T> type, T original, String name, Function<Object[], Object> body) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    if (method.getName().equals("stream")) {
                        return InvocationHandler.invokeDefault(proxy, method, arguments);
                    }
                    try {
                        return method.getName().equals(name)
                                ? body.apply(arguments)
                                : method.invoke(original, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    private static World withLinks(World world, Supplier<LinkDriver> links) {
        return (World) Proxy.newProxyInstance(
                World.class.getClassLoader(),
                new Class<?>[] {World.class, InternalWorld.class},
                (_, method, arguments) -> {
                    if (method.getName().equals("newLinkDriver")) {
                        return links.get();
                    }
                    try {
                        return method.invoke(
                                method.getDeclaringClass() == InternalWorld.class ? InternalWorld.of(world) : world,
                                arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }
}
