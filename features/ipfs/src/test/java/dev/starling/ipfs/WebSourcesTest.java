package dev.starling.ipfs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.Cid;
import dev.starling.internal.host.http.HttpStatusException;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.internal.host.link.TimedFetcher;
import dev.starling.internal.host.link.WebQuestion;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Delegated routers and gateways in virtual time, behind a scripted HTTP client. */
class WebSourcesTest extends SimulatedPeers {
    private static final List<URI> SERVER = List.of(URI.create("http://127.0.0.1:1"));

    private final byte[] film = randomBytes(3 << 20);
    private final Peer provider = newPeer();
    private final Ipfs origin = start(provider, DIRECT);
    private final IpfsPath path = IpfsPath.of(origin.add(Source.file(film), ImportProfile.UNIXFS_V0_2015));
    private final List<Duration> requests = new ArrayList<>();
    private final List<String> routerRequests = new ArrayList<>();

    private LinkDriver http(Function<String, InputStream> server) {
        return (LinkDriver) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {LinkDriver.class}, (proxy, method, arguments) -> {
                    requests.add(world.elapsed());
                    InputStream body =
                            server.apply(((WebQuestion) arguments[0]).address().getPath());
                    if (method.getName().equals("fetch")) {
                        return body.readAllBytes();
                    }
                    routerRequests.add(arguments[1] + " within " + arguments[2]);
                    ((TimedFetcher.BodyReader) arguments[3]).read(body);
                    return null;
                });
    }

    private InputStream providerRecord() {
        String line = "{\"Schema\":\"peer\",\"ID\":\"" + provider.peerId() + "\",\"Addrs\":[\""
                + provider.addresses().getFirst() + "\"]}\n";
        return new ByteArrayInputStream(line.getBytes(StandardCharsets.UTF_8));
    }

    private void refuseUntil(Duration end) {
        Duration left = end.minus(world.elapsed());
        if (left.isPositive()) {
            throw new PeerException(
                    PeerException.Code.PROTOCOL, "status 429", new HttpStatusException(429, new byte[0], left));
        }
    }

    private InputStream block(String urlPath) {
        Cid cid = Cid.parse(urlPath.substring("/ipfs/".length()));
        return new ByteArrayInputStream(origin.block(IpfsPath.of(cid)).toArray());
    }

    @Test
    void a_record_is_used_while_the_router_still_searches() throws IOException {
        InputStream search = new InputStream() {
            @Override
            public int read() {
                world.sleep(Duration.ofSeconds(25));
                return -1;
            }
        };
        LinkDriver router = http(request -> new SequenceInputStream(providerRecord(), search));
        assertThat(cat(start(newPeer(), DIRECT.httpThrough(() -> router, SERVER, List.of())), path))
                .isEqualTo(film);
        assertThat(world.elapsed()).isLessThan(Duration.ofSeconds(5));
        assertThat(routerRequests).containsOnly("application/x-ndjson, application/json within PT30S");
    }

    @Test
    void a_cancelled_retrieval_ends_its_request_to_a_silent_router() {
        List<Duration> ends = new ArrayList<>();
        LinkDriver router = http(request -> {
            try {
                world.sleep(Duration.ofSeconds(25));
                return InputStream.nullInputStream();
            } finally {
                ends.add(world.elapsed());
            }
        });
        Peer client = newPeer();
        Cid root = path.cid().orElseThrow();
        IpfsRetrieval retrieval = start(client, DIRECT.httpThrough(() -> router, SERVER, List.of()))
                .retrieve(root);
        world.spawn("cancel", () -> {
            world.sleep(Duration.ofSeconds(2));
            retrieval.close();
        });

        assertFails(PeerException.Code.CLOSED, "closed", () -> retrieval.block(root));
        world.sleep(Duration.ofSeconds(1));

        assertThat(ends).hasSameSizeAs(requests).isNotEmpty();
        assertThat(counted(client, "bitswap-router-failed")).isZero();
    }

    @Test
    void a_busy_router_is_asked_again_when_its_pause_ends() throws IOException {
        Duration end = Duration.ofSeconds(17);
        LinkDriver router = http(request -> {
            refuseUntil(end);
            return providerRecord();
        });
        assertThat(cat(start(newPeer(), DIRECT.httpThrough(() -> router, SERVER, List.of())), path))
                .isEqualTo(film);
        assertThat(requests.get(1)).isBetween(end, end.plusMillis(100));
    }

    @Test
    void a_busy_gateway_gets_no_request_during_its_pause_and_loses_no_block() throws IOException {
        Duration end = Duration.ofSeconds(12);
        LinkDriver gateway = http(request -> {
            if (requests.size() > 3) {
                refuseUntil(end);
            }
            return block(request);
        });
        assertThat(cat(start(newPeer(), DIRECT.httpThrough(() -> gateway, List.of(), SERVER)), path))
                .isEqualTo(film);
        assertThat(requests).noneMatch(time -> time.toSeconds() >= 1 && time.compareTo(end) < 0);
        assertThat(world.elapsed()).isLessThan(end.plusSeconds(1));
    }

    @Test
    void a_pause_beyond_the_timeout_is_named_in_the_error() {
        LinkDriver gateway = http(request -> {
            refuseUntil(Duration.ofMinutes(5));
            return block(request);
        });
        Ipfs ipfs = start(newPeer(), DIRECT.httpThrough(() -> gateway, List.of(), SERVER));
        assertFails(PeerException.Code.TIMEOUT, "127.0.0.1:1 failed: status 429", () -> cat(ipfs, path));
        assertThat(requests).hasSize(1);
    }
}
