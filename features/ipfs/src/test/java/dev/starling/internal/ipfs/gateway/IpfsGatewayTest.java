package dev.starling.internal.ipfs.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import dev.starling.internal.host.flow.ByteBudget;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.internal.http.site.MonitoringServer;
import dev.starling.ipfs.ImportProfile;
import dev.starling.ipfs.Ipfs;
import dev.starling.ipfs.IpfsOptions;
import dev.starling.ipfs.IpfsPath;
import dev.starling.ipfs.Source;
import dev.starling.net.RealWorld;
import dev.starling.peer.DrainReport;
import dev.starling.peer.Peer;
import dev.starling.peer.World;
import dev.starling.testing.Eventually;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The gateway on loopback, and the client of gateways and routers. */
@Tag("system")
class IpfsGatewayTest {
    private static final IpfsOptions DIRECT = IpfsOptions.defaults().withoutDht();

    private final World world = RealWorld.open();
    private final Peer peer = world.peer(options -> options.srp(false).listen("/ip4/127.0.0.1/tcp/0"));
    private final Ipfs ipfs = Ipfs.on(peer, DIRECT.timeout(Duration.ofMillis(300)));
    private final byte[] film = new byte[3 << 20];
    private Cid root;
    private IpfsGateway gateway;

    @BeforeEach
    void start() throws IOException {
        new Random(1).nextBytes(film);
        root = ipfs.add(
                Source.directory(Map.of(
                        "film.mp4", Source.file(film),
                        "<b>& ?", text("plain"),
                        "noextension", text("<!DOCTYPE html><p>"),
                        "site",
                                Source.directory(
                                        Map.of("index.html", text("home"), "sub", Source.directory(Map.of()))))),
                ImportProfile.UNIXFS_V0_2015);
        gateway = IpfsGateway.open(peer, "127.0.0.1", 0, IpfsGateway.Access.LOCAL, problem -> {});
    }

    @AfterEach
    void close() {
        gateway.close();
        world.close();
    }

    private static Source text(String content) {
        return Source.file(Bytes.utf8(content).toArray());
    }

    private String request(String line, String host, String... headers) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), gateway.port())) {
            socket.setSoTimeout(30_000);
            String more = Arrays.stream(headers).map(header -> header + "\r\n").collect(Collectors.joining());
            socket.getOutputStream()
                    .write(Bytes.utf8(line + " HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n" + more + "\r\n")
                            .backingArray());
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        }
    }

    private String get(String path, String... headers) throws IOException {
        return request("GET /ipfs/" + root + path, "127.0.0.1", headers);
    }

    @Test
    void a_draining_peer_finishes_a_download_and_answers_new_requests_with_503() throws Exception {
        Cid large = ipfs.add(Source.file(new byte[24 << 20]), ImportProfile.UNIXFS_V0_2015);
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), gateway.port())) {
            socket.getOutputStream()
                    .write(Bytes.utf8(
                                    "GET /ipfs/" + large + " HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n\r\n")
                            .toArray());
            assertThat(socket.getInputStream().read()).isEqualTo('H');
            CompletableFuture<DrainReport> drain =
                    CompletableFuture.supplyAsync(() -> peer.drain(Duration.ofMinutes(1)), Thread::startVirtualThread);
            Eventually.holds(peer::isDraining);
            assertThat(get("/film.mp4")).startsWith("HTTP/1.1 503");
            assertThat(drain).isNotDone();

            assertThat(socket.getInputStream().transferTo(OutputStream.nullOutputStream()))
                    .isGreaterThan(24 << 20);
            socket.shutdownOutput();
            assertThat(drain.get().isClean()).isTrue();
        }
    }

    @Test
    void files_have_types_ranges_and_versions() throws IOException {
        assertThat(get("/film.mp4", "Range: bytes=1048570-1048579"))
                .startsWith("HTTP/1.1 206")
                .contains("Content-Type: video/mp4", "Content-Range: bytes 1048570-1048579/3145728", "immutable")
                .endsWith("\r\n\r\n" + new String(film, 1_048_570, 10, StandardCharsets.ISO_8859_1));
        assertThat(get("/film.mp4", "Range: bytes=0-")).startsWith("HTTP/1.1 206");
        assertThat(get("/film.mp4", "Range: bytes=9999999-"))
                .startsWith("HTTP/1.1 416")
                .contains("bytes */3145728");
        assertThat(request("HEAD /ipfs/" + root + "/film.mp4", "127.0.0.1"))
                .contains("Content-Length: 3145728")
                .endsWith("\r\n\r\n");
        assertThat(get("/noextension")).contains("Content-Type: text/html");
        assertThat(get("/%3Cb%3E%26%20%3F"))
                .contains("Content-Type: text/plain")
                .endsWith("plain");
        String tag = "\"" + ipfs.stat(IpfsPath.of(root).resolve("film.mp4")).cid() + "\"";
        assertThat(get("/film.mp4", "If-None-Match: " + tag))
                .startsWith("HTTP/1.1 304")
                .endsWith("\r\n\r\n");
    }

    @Test
    void directories_show_their_index_or_an_escaped_listing() throws IOException {
        assertThat(get("/site?a=1")).startsWith("HTTP/1.1 301").contains("Location: ./site/?a=1");
        assertThat(get("/site%2Fsub")).contains("Location: ./site/sub/");
        assertThat(get("/site/")).contains("Content-Type: text/html").endsWith("home");
        assertThat(get("/"))
                .contains("href=\"./%3Cb%3E%26%20%3F\"", "&lt;b&gt;&amp; ?")
                .doesNotContain("<b>");
    }

    @Test
    void the_accept_header_selects_a_format_at_any_position() throws IOException {
        assertThat(get("/", "Accept: text/html, Application/vnd.ipld.raw;q=0.9"))
                .contains("Content-Type: application/vnd.ipld.raw");
        assertThat(get("/", "Accept: application/vnd.ipld.raw;q=0, text/html")).contains("Content-Type: text/html");
        assertThat(get("/", "Accept: application/x-tar;q=0.5, application/vnd.ipld.car; version=1"))
                .contains("Content-Type: application/vnd.ipld.car; version=1", "ETag: \"" + root + ".car\"");
        assertThat(get("/?format=raw", "Accept: application/x-tar")).startsWith("HTTP/1.1 200");
    }

    @Test
    void a_format_that_is_not_supported_is_refused_and_not_replaced() throws IOException {
        assertThat(get("/film.mp4", "Accept: application/vnd.ipld.dag-json")).startsWith("HTTP/1.1 406");
        assertThat(get("/", "Accept: application/vnd.ipld.car;version=2")).startsWith("HTTP/1.1 400");
        assertThat(get("/?format=car&car-version=2")).startsWith("HTTP/1.1 400");
    }

    @Test
    void each_root_has_its_own_origin() throws IOException {
        String origin = root.toV1() + ".ipfs.localhost:8080";
        assertThat(request("GET /ipfs/" + root + "/site/", "localhost:8080"))
                .contains("Location: http://" + origin + "/site/");
        assertThat(request("GET /site/", origin)).endsWith("home").doesNotContain("sandbox");
        assertThat(request("GET /ipfs/" + root + "/site/", origin)).startsWith("HTTP/1.1 404");
        assertThat(get("/site/")).contains("Content-Security-Policy: sandbox");
        assertThat(get("/site/", "Service-Worker: script")).startsWith("HTTP/1.1 403");
        assertThat(get("/site/", "Origin: https://example.org")).startsWith("HTTP/1.1 403");
        assertThat(request("GET /ipfs/" + root + "/site/", "rebound.example.org"))
                .startsWith("HTTP/1.1 403");
    }

    @Test
    void failures_have_their_status_and_reason() throws IOException {
        assertThat(get("/absent"))
                .startsWith("HTTP/1.1 404")
                .contains("has no entry \"absent\"")
                .doesNotContain("immutable");
        assertThat(request("GET /ipfs/nonsense", "127.0.0.1")).startsWith("HTTP/1.1 400");
        assertThat(request("POST /ipfs/" + root, "127.0.0.1")).startsWith("HTTP/1.1 405");
        Cid unknown = ipfs.computeCid(text("unknown"), ImportProfile.UNIXFS_V1_2025);
        assertThat(request("GET /ipfs/" + unknown, "127.0.0.1"))
                .startsWith("HTTP/1.1 504")
                .contains("no Bitswap peer is connected");
    }

    private byte[] fetchFilm(List<URI> routers, List<URI> gateways) throws IOException {
        Peer client = world.peer(options -> options.srp(false).listenByDefault(false));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Ipfs.on(client, DIRECT.http(world, routers, gateways))
                .copyRange(IpfsPath.of(root).resolve("film.mp4"), 0, Long.MAX_VALUE, out);
        return out.toByteArray();
    }

    @Test
    void blocks_come_from_a_gateway_beside_one_that_lies() throws IOException {
        try (MonitoringServer liar = answering("not the block")) {
            List<URI> both = List.of(
                    URI.create("http://127.0.0.1:" + liar.port()), URI.create("http://127.0.0.1:" + gateway.port()));
            assertThat(fetchFilm(List.of(), both)).isEqualTo(film);
        }
    }

    @Test
    void a_router_names_peers_and_gateways() throws IOException {
        for (String address :
                List.of(peer.addresses().getFirst().toString(), "/ip4/127.0.0.1/tcp/" + gateway.port() + "/http")) {
            try (MonitoringServer router = answering("{\"Providers\":[{\"Schema\":\"peer\",\"ID\":\"" + peer.peerId()
                    + "\",\"Addrs\":[\"" + address + "\"]}]}")) {
                assertThat(fetchFilm(List.of(URI.create("http://127.0.0.1:" + router.port())), List.of()))
                        .isEqualTo(film);
            }
        }
    }

    private static MonitoringServer answering(String body) throws IOException {
        return MonitoringServer.open(
                "127.0.0.1",
                0,
                path -> new MonitoringServer.Response(
                        200, "application/json", Bytes.utf8(body).toArray()));
    }

    @Test
    void control_characters_are_escaped_in_listings_errors_and_file_names() throws IOException {
        root = ipfs.add(Source.directory(Map.of("a\u001b\u202eb", text("x"))), ImportProfile.UNIXFS_V0_2015);

        assertThat(get("/")).contains("href=\"./a%1B%E2%80%AEb\"", "a\\x1b\\u202eb");
        assertThat(get("/missing%1B")).doesNotContain("\u001b");
        assertThat(get("/a%1B%E2%80%AEb?download=true")).contains("UTF-8''a__b");
    }

    private static ByteBudget.Lease exhaust(HeapBudgets.Use use) {
        ByteBudget budget = HeapBudgets.PROCESS.get(use);
        ByteBudget.Lease all = budget.lease();
        Eventually.holds(() -> all.resize(budget.limitBytes()));
        return all;
    }

    @Test
    void downloads_continue_without_read_ahead_and_get_503_without_memory() throws IOException {
        try (ByteBudget.Lease unused = exhaust(HeapBudgets.Use.READ_AHEAD)) {
            assertThat(get("/film.mp4").length()).isGreaterThan(film.length);
            assertThat(get("/?format=car")).endsWith("\r\n0\r\n\r\n");
        }
        try (ByteBudget.Lease unused = exhaust(HeapBudgets.Use.MESSAGES)) {
            assertThat(get("/film.mp4")).startsWith("HTTP/1.1 503").contains("Retry-After");
            assertThat(get("/site/")).endsWith("home");
        }
    }

    @Test
    void a_large_listing_gets_503_without_memory() throws IOException {
        Map<String, Source> files = new HashMap<>();
        for (int file = 0; file < 100; file++) {
            files.put("file" + file, text("content"));
        }
        root = ipfs.add(Source.directory(files));
        try (ByteBudget.Lease unused = exhaust(HeapBudgets.Use.MESSAGES)) {
            assertThat(get("/")).startsWith("HTTP/1.1 503");
            assertThat(get("/file7")).endsWith("content");
        }
        assertThat(get("/")).contains("100 entries");
    }
}
