package dev.starling.internal.ipfs.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import dev.starling.encoding.Multihash;
import dev.starling.internal.http.site.ListeningSocket;
import dev.starling.ipfs.ImportProfile;
import dev.starling.ipfs.Ipfs;
import dev.starling.ipfs.IpfsOptions;
import dev.starling.ipfs.IpfsPath;
import dev.starling.ipfs.Source;
import dev.starling.net.RealWorld;
import dev.starling.peer.Peer;
import dev.starling.peer.World;
import dev.starling.testing.Eventually;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The path, subdomain and trustless gateway specifications, on loopback. A missing block is awaited for longer than any test runs. */
@Tag("system")
class GatewaySpecificationTest {
    private static final String IP = "127.0.0.1";
    private static final String RULES = """
            /old/:name /docs/:name?from=old 302
            /gone/* /error.html 410
            /lost /absent.html 200
            /* /docs 200
            """;

    private final World world = RealWorld.open();
    private final Peer peer = world.peer(options -> options.srp(false).listenByDefault(false));
    private final Ipfs ipfs = Ipfs.on(peer, IpfsOptions.defaults().withoutDht().timeout(Duration.ofHours(1)));
    private final List<String> problems = new CopyOnWriteArrayList<>();
    private final byte[] large = new byte[2_500_000];
    private Cid root;
    private IpfsGateway gateway;

    @BeforeEach
    void start() throws IOException {
        new Random(1).nextBytes(large);
        root = ipfs.add(Source.directory(Map.of(
                "_redirects", text(RULES),
                "digits.txt", text("0123456789"),
                "empty", text(""),
                "error.html", text("it is gone"),
                "large", Source.file(large),
                "metadata", text("{\"name\":\"a\"}"),
                "docs", Source.directory(Map.of("index.html", text("home"))),
                "pictures", Source.directory(Map.of("2024", Source.directory(Map.of()))))));
        open(IpfsGateway.Access.LOCAL, 64);
    }

    private void open(IpfsGateway.Access access, int connectionsMax) throws IOException {
        if (gateway != null) {
            gateway.close();
        }
        gateway = IpfsGateway.open(peer, ListeningSocket.open(IP, 0), access, connectionsMax, problems::add);
    }

    @AfterEach
    void close() {
        gateway.close();
        world.close();
    }

    private static Source text(String content) {
        return Source.file(content.getBytes(UTF_8));
    }

    private static Cid inline(long codec, byte[] block) {
        return Cid.v1(codec, new Multihash(Multihash.IDENTITY, Bytes.wrap(block)));
    }

    private Cid missing(int number) {
        return ipfs.computeCid(text("missing " + number), ImportProfile.UNIXFS_V1_2025);
    }

    private Socket send(String line, String host, String... headers) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), gateway.port());
        socket.setSoTimeout(30_000);
        String more = Arrays.stream(headers).map(header -> header + "\r\n").collect(Collectors.joining());
        socket.getOutputStream()
                .write((line + " HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n" + more + "\r\n")
                        .getBytes(ISO_8859_1));
        return socket;
    }

    private String request(String line, String host, String... headers) {
        try (Socket socket = send(line, host, headers)) {
            return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String get(String path, String... headers) {
        return request("GET /ipfs/" + root + path, IP, headers);
    }

    private String onSubdomain(String path) {
        return request("GET " + path, root + ".ipfs.localhost");
    }

    private Cid at(String path) {
        return ipfs.resolve(IpfsPath.of(root).resolve(path)).cid();
    }

    private static String body(String response) {
        return response.substring(response.indexOf("\r\n\r\n") + 4);
    }

    @Test
    void several_ranges_arrive_as_parts_of_the_announced_length() {
        String response = get("/digits.txt", "Range: bytes=6-7,-1");
        String boundary = response.replaceFirst("(?s).*boundary=(\\S+).*", "--$1");
        String part = "\r\nContent-Type: text/plain; charset=utf-8\r\nContent-Range: bytes ";

        assertThat(response)
                .startsWith("HTTP/1.1 206")
                .contains("Content-Length: " + body(response).length() + "\r\n");
        assertThat(body(response))
                .isEqualTo(boundary + part + "6-7/10\r\n\r\n67\r\n" + boundary + part + "9-9/10\r\n\r\n9\r\n" + boundary
                        + "--\r\n");
    }

    @Test
    void ranges_apply_to_blocks_but_not_to_empty_files_or_other_versions() {
        assertThat(get("/digits.txt?format=raw", "Range: bytes=2-4"))
                .startsWith("HTTP/1.1 206")
                .endsWith("\r\n\r\n234");
        assertThat(get("/empty", "Range: bytes=0-")).startsWith("HTTP/1.1 200");
        assertThat(get("/digits.txt", "Range: bytes=2-4", "If-Range: \"other\""))
                .endsWith("\r\n\r\n0123456789");
    }

    @Test
    void a_file_without_an_extension_has_the_same_type_in_every_response() {
        String type = "Content-Type: application/json";
        assertThat(get("/metadata")).contains(type);
        assertThat(get("/metadata", "Range: bytes=3-4")).contains(type);
        assertThat(get("/metadata", "Accept: application/json")).contains(type);
        assertThat(request("HEAD /ipfs/" + root + "/metadata", IP)).contains(type);
        assertThat(body(get("/large")).getBytes(ISO_8859_1)).isEqualTo(large);
    }

    @Test
    void the_content_for_warming_up_needs_no_network() {
        assertThat(request("GET /ipfs/" + WarmUp.SITE + "/a.txt", IP, "Cache-Control: only-if-cached"))
                .endsWith("\r\n\r\nab");
    }

    @Test
    void a_sites_own_parameters_and_cookies_are_ignored() {
        assertThat(get("/digits.txt?format=webp&uri=x", "Cookie: a=" + "0".repeat(9000)))
                .endsWith("0123456789");
    }

    @Test
    void an_index_page_has_the_version_of_its_directory() {
        assertThat(get("/docs/"))
                .contains(
                        "ETag: \"" + at("docs") + "\"",
                        "X-Ipfs-Path: /ipfs/" + root + "/docs\r\n",
                        "X-Ipfs-Roots: " + root + "," + at("docs") + "\r\n");
        assertThat(get("/docs/", "If-None-Match: \"a\", W/\"" + at("docs") + "\""))
                .startsWith("HTTP/1.1 304");
    }

    @Test
    void only_if_cached_never_waits_for_the_network() {
        String header = "Cache-Control: only-if-cached";
        assertThat(get("/digits.txt", header)).startsWith("HTTP/1.1 200");
        assertThat(request("HEAD /ipfs/" + missing(0), IP, header)).startsWith("HTTP/1.1 412");
        assertThat(request("GET /ipns/docs.invalid", IP, header)).startsWith("HTTP/1.1 412");
    }

    @Test
    void the_query_overrides_the_car_parameters_of_accept() {
        String accept = "Accept: application/vnd.ipld.car;order=new, application/vnd.ipld.car;dups=y;q=0.5";
        assertThat(get("/docs", accept))
                .contains("order=dfs; dups=y", "Content-Location: /ipfs/" + root + "/docs?format=car&car-dups=y");
        assertThat(get("/docs?format=car&car-dups=n&filename=%C3%A4.car", accept))
                .contains("dups=n", "attachment; filename=\"_.car\"; filename*=UTF-8''%C3%A4.car");
    }

    @Test
    void each_selection_of_a_car_file_has_its_own_version_and_size() {
        List<String> responses = List.of(
                get("/large?format=car&dag-scope=block"),
                get("/large?format=car&entity-bytes=-1:*"),
                get("/large?format=car&entity-bytes=0:0"),
                get("/large?format=car"));

        assertThat(responses).extracting(String::length).isSorted().doesNotHaveDuplicates();
        assertThat(responses)
                .extracting(response -> response.replaceFirst("(?s).*?ETag: (\\S+).*", "$1"))
                .doesNotHaveDuplicates();
        for (String query : List.of("dag-scope=some", "entity-bytes=5", "entity-bytes=5:4", "car-dups=1")) {
            assertThat(get("/large?format=car&" + query)).as(query).startsWith("HTTP/1.1 400");
        }
        assertThat(get("/absent?format=car")).startsWith("HTTP/1.1 404");
    }

    @Test
    void a_tar_file_is_an_attachment_and_only_for_files_and_directories() {
        assertThat(get("/docs?format=tar"))
                .contains("application/x-tar", "filename=\"" + at("docs") + ".tar\"", at("docs") + "/index.html");
        assertThat(request("GET /ipfs/" + inline(Cid.JSON, new byte[] {'1'}) + "?format=tar", IP))
                .startsWith("HTTP/1.1 406");
    }

    @Test
    void structured_blocks_are_served_unchanged_and_their_links_are_followed() {
        String json = "{\"a\":\"<b>\",\"site\":{\"/\":\"" + root + "\"}}";
        String path = "GET /ipfs/" + inline(Cid.DAG_JSON, json.getBytes(UTF_8));

        assertThat(request(path, IP))
                .contains("Content-Type: application/vnd.ipld.dag-json")
                .endsWith(json);
        assertThat(request(path + "?format=json", IP)).contains("Content-Type: application/json");
        assertThat(request(path + "?format=dag-cbor", IP)).startsWith("HTTP/1.1 406");
        assertThat(request(path + "/site/digits.txt", IP)).endsWith("0123456789");
        assertThat(request(path + "/a", IP)).startsWith("HTTP/1.1 501");
        assertThat(request(path + "/b", IP)).startsWith("HTTP/1.1 404");
        assertThat(request(path, IP, "Accept: text/html"))
                .contains("<a href=\"/ipfs/" + root + "\">", "&lt;b&gt;")
                .doesNotContain("<b>");
        assertThat(request("GET /ipfs/" + inline(Cid.DAG_CBOR, new byte[] {1}), IP))
                .contains("Content-Type: application/vnd.ipld.dag-cbor", "Content-Disposition: attachment");
    }

    @Test
    void only_a_key_without_a_path_has_a_record() {
        assertThat(get("?format=ipns-record")).startsWith("HTTP/1.1 400");
        assertThat(request("GET /ipns/" + peer.peerId() + "/a?format=ipns-record", IP))
                .startsWith("HTTP/1.1 400");
    }

    @Test
    void redirect_rules_apply_to_missing_paths_on_the_sites_own_origin() {
        assertThat(onSubdomain("/old/a%20b?x=1"))
                .startsWith("HTTP/1.1 302")
                .contains("Location: /docs/a%20b?from=old&x=1");
        assertThat(onSubdomain("/gone/a")).startsWith("HTTP/1.1 410").endsWith("it is gone");
        assertThat(onSubdomain("/any/page")).startsWith("HTTP/1.1 200").endsWith("home");
        assertThat(onSubdomain("/lost")).startsWith("HTTP/1.1 404");
        assertThat(onSubdomain("/digits.txt")).endsWith("0123456789");
        assertThat(onSubdomain("/any/page?format=raw")).startsWith("HTTP/1.1 404");
        assertThat(get("/any/page")).startsWith("HTTP/1.1 404");
    }

    @Test
    void invalid_redirect_rules_are_a_server_error_for_missing_paths_only() {
        root = ipfs.add(Source.directory(Map.of("_redirects", text("/a /b 418"), "b", text("b"))));

        assertThat(onSubdomain("/a")).startsWith("HTTP/1.1 500").contains("line 1", "418");
        assertThat(onSubdomain("/b")).startsWith("HTTP/1.1 200");
    }

    @Test
    void pasted_links_and_domain_names_redirect_to_their_canonical_form() {
        assertThat(request("GET /ipfs/ipfs/" + root + "/a?b=c", IP)).contains("Location: /ipfs/" + root + "/a?b=c");
        assertThat(request("GET /ipfs/?uri=ipfs%3A%2F%2F" + root + "%2Fa%0D%0Ab", IP))
                .contains("Location: /ipfs/" + root + "/a%0D%0Ab");
        assertThat(request("GET /ipfs/?uri=https%3A%2F%2Fexample.org", IP)).startsWith("HTTP/1.1 400");
        assertThat(request("GET /ipns/my-docs.invalid/a", "localhost:8080"))
                .contains("Location: http://my--docs-invalid.ipns.localhost:8080/a");
    }

    @Test
    void a_root_that_is_too_long_for_a_subdomain_is_served_in_a_sandbox() {
        Cid tooLong = inline(Cid.RAW, new byte[64]);

        assertThat(request("GET /ipfs/" + tooLong, "localhost")).contains("Content-Security-Policy: sandbox");
        assertThat(request("GET /", tooLong + ".ipfs.localhost")).startsWith("HTTP/1.1 400");
    }

    @Test
    void other_hosts_and_origins_are_served_only_if_they_are_named() throws IOException {
        String path = "GET /ipfs/" + root + "/docs/";
        String[] proxied = {"X-Forwarded-Host: gateway.test", "X-Forwarded-Proto: https"};
        assertThat(request(path, IP, proxied)).startsWith("HTTP/1.1 403");
        assertThat(request(path, "gateway.test", "X-Forwarded-Host: localhost")).startsWith("HTTP/1.1 403");
        assertThat(request("OPTIONS /", IP, "Origin: https://app.test"))
                .startsWith("HTTP/1.1 403")
                .doesNotContain("Access-Control");

        open(new IpfsGateway.Access(Set.of("Gateway.test"), Set.of("https://app.test")), 64);

        assertThat(request(path, IP, proxied)).contains("Location: https://" + root + ".ipfs.gateway.test/docs/");
        assertThat(request("GET /docs/", root + ".ipfs.gateway.test")).endsWith("home");
        assertThat(request("OPTIONS /", IP, "Origin: https://app.test"))
                .contains("Access-Control-Allow-Origin: *", "Access-Control-Allow-Headers", "Vary: Accept, Origin");
        assertThat(request(path, IP, "Origin: https://other.test")).startsWith("HTTP/1.1 403");
    }

    @Test
    void a_script_of_an_allowed_origin_is_not_redirected_to_a_subdomain() throws IOException {
        open(new IpfsGateway.Access(Set.of(), Set.of("http://localhost:3000")), 64);
        String path = "GET /ipfs/" + root + "/digits.txt";

        assertThat(request(path, "localhost", "Origin: http://localhost:3000"))
                .contains("Access-Control-Allow-Origin: *", "Content-Security-Policy: sandbox")
                .endsWith("0123456789");
        assertThat(request(path, "localhost")).startsWith("HTTP/1.1 301").contains("Vary: Accept, Origin");
    }

    @Test
    void a_sites_script_cannot_leave_its_root_with_a_forwarded_host() {
        String other = "GET /ipfs/" + at("docs") + "/?format=raw";

        assertThat(request(other, root + ".ipfs.localhost", "X-Forwarded-Host: " + IP))
                .startsWith("HTTP/1.1 404");
    }

    @Test
    void a_listing_has_folders_first_readable_sizes_and_breadcrumbs() {
        String top = get("/");
        assertThat(top).contains("href=\"./pictures/\"", "2.38 MiB", "10 B").doesNotContain(">..<");
        assertThat(top.indexOf("./pictures/")).isLessThan(top.indexOf("./digits.txt"));
        assertThat(get("/pictures/2024/")).contains("<a href=\"/ipfs/" + root + "/pictures/\"><bdi>pictures", ">..<");
        assertThat(onSubdomain("/pictures/2024/")).contains("<a href=\"/pictures/\"><bdi>pictures");
    }

    /** Returns a dag-pb directory with one entry. */
    private static Cid directoryOf(Bytes name, Cid entry) {
        Bytes link = Bytes.concat(field(0x0a, entry.bytes()), field(0x12, name));
        return inline(
                Cid.DAG_PB,
                Bytes.concat(field(0x12, link), field(0x0a, Bytes.fromHex("0801")))
                        .toArray());
    }

    private static Bytes field(int key, Bytes value) {
        return Bytes.concat(Bytes.of((byte) key, (byte) value.length()), value);
    }

    @Test
    void a_name_that_is_not_utf8_can_be_reached_from_the_listing() {
        root = directoryOf(Bytes.wrap("grün".getBytes(ISO_8859_1)), at("digits.txt"));

        assertThat(get("/")).contains("href=\"./gr%FCn\"");
        assertThat(get("/gr%FCn")).endsWith("0123456789");
    }

    @Test
    void an_unavailable_entry_does_not_hold_up_the_listing() {
        root = directoryOf(Bytes.utf8("lost"), Cid.v1(Cid.DAG_PB, missing(0).hash()));

        assertThat(get("/")).contains("href=\"./lost\"", "have not been fetched", "ETag: \"DirIndex-partial");
    }

    @Test
    void waiting_requests_fill_the_gateway_only_until_their_clients_leave() throws IOException {
        open(IpfsGateway.Access.LOCAL, 3);
        List<Socket> waiting = new ArrayList<>();
        // A request that has not been read yet can be evicted, so requests are added until the gateway is full.
        Eventually.holds(() -> {
            try {
                waiting.add(send("GET /ipfs/" + missing(waiting.size()), IP));
                return get("/digits.txt").startsWith("HTTP/1.1 503");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });

        for (Socket socket : waiting) {
            socket.close();
        }

        Eventually.holds(() -> get("/digits.txt").startsWith("HTTP/1.1 200"));
        assertThat(peer.drain(Duration.ofSeconds(30)).isClean()).isTrue();
        assertThat(peer.status().counters()).containsKey("limits.gateway-connections");
        assertThat(problems).singleElement().asString().contains("the limit is 3 connections");
    }

    @Test
    void a_waiting_request_is_served_when_its_block_arrives() throws IOException {
        try (Socket socket = send("GET /ipfs/" + missing(0), IP)) {
            Peer provider = world.peer(options -> options.srp(false).listen("/ip4/127.0.0.1/tcp/0"));
            Ipfs.on(provider, IpfsOptions.defaults().withoutDht())
                    .add(new ByteArrayInputStream("missing 0".getBytes(UTF_8)), ImportProfile.UNIXFS_V1_2025);
            assertThat(ipfs.addProvider(provider.addresses().getFirst()).await(Duration.ofSeconds(30)))
                    .isPresent();

            assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
                    .endsWith("missing 0");
        }
    }
}
