package dev.starling.internal.torrent.client;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.core.collections.RateTable;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.core.http.Head;
import dev.starling.internal.core.http.HeadLimits;
import dev.starling.internal.core.http.HeadReader;
import dev.starling.internal.core.http.HttpException;
import dev.starling.internal.core.http.Syntax;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.internal.host.listen.DualStackListener;
import dev.starling.internal.host.runner.ByteLink;
import dev.starling.internal.host.spi.InternalWorld;
import dev.starling.internal.torrent.tracker.Announce;
import dev.starling.internal.torrent.tracker.HttpTracker;
import dev.starling.internal.torrent.tracker.TrackerTable;
import dev.starling.internal.torrent.tracker.UdpTrackerServer;
import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import dev.starling.peer.protocol.DatagramDriver;
import dev.starling.peer.protocol.DatagramJob;
import dev.starling.peer.protocol.DatagramRun;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/** A small BitTorrent tracker that serves HTTP and UDP on the same port. Thread-safe. */
public final class TrackerServer implements AutoCloseable {
    private static final int SWARMS_MAX = 100_000;
    private static final int PEERS_MAX = 5_000;
    private static final int DATAGRAM_BYTES_MAX = 2_048;
    private static final int REQUEST_BYTES_MAX = 8 << 10;
    private static final int CLIENTS_MAX = 100_000;
    /** The rate limit for one address, which many clients may share. */
    private static final int REQUESTS_PER_SECOND = 20;

    private static final int REQUEST_BURST = 500;

    private final World world;
    private final TrackerTable table = new TrackerTable(SWARMS_MAX, PEERS_MAX);
    private final RateTable<IpAddress> rates = RateTable.perSecond(REQUESTS_PER_SECOND, REQUEST_BURST, CLIENTS_MAX);
    private final SplittableRandom random;
    private final LinkDriver links;
    private final DatagramDriver datagrams;
    private final DatagramRun<Void> udp;
    private final Endpoint at;
    private long answered;
    private long refused;

    private TrackerServer(World world, Endpoint listen) {
        this.world = world;
        byte[] secret = Hashes.sha256(world.newIdentity().peerId().bytes().toArray());
        random = new SplittableRandom(ByteBuffer.wrap(secret).getLong());
        links = InternalWorld.of(world).newLinkDriver();
        datagrams = world.newDatagramDriver();
        try {
            DualStackListener tcp = DualStackListener.open(
                    Multiaddr.of(listen, "tcp"),
                    address -> links.listen(address, link -> ByteLink.begin(link, new HttpRequestHandler())));
            at = tcp.addresses().getFirst().endpoint().orElseThrow();
            udp = datagrams.open(new DatagramJob<>(
                            "tracker",
                            new UdpTrackerServer(this::announce, Bytes.of(secret)),
                            List.of(tcp.udpEndpoint()),
                            DATAGRAM_BYTES_MAX,
                            event -> {},
                            broken -> {})
                    .asServer());
            udp.begin();
        } catch (PeerException e) {
            datagrams.close();
            links.close();
            throw e;
        }
    }

    /**
     * Starts a tracker. The address {@code 0.0.0.0} includes IPv6.
     *
     * @throws PeerException with CANNOT_BIND if the port is not available
     */
    public static TrackerServer open(World world, Endpoint listen) {
        return new TrackerServer(world, listen);
    }

    /** Returns the address on which the tracker listens. */
    public Endpoint listenAddress() {
        return at;
    }

    /** Returns a human-readable summary of the swarms and announces. */
    public synchronized String status() {
        return table.swarms() + (table.swarms() == 1 ? " swarm, " : " swarms, ") + answered
                + (answered == 1 ? " announcement answered, " : " announcements answered, ") + refused + " refused";
    }

    private synchronized Announce.Response announce(Announce asked, Endpoint from) {
        long nowNs = world.elapsed().toNanos();
        if (!rates.take(from.ip(), 1, nowNs)) {
            refused++;
            return new Announce.Response(1800, 0, 0, List.of());
        }
        answered++;
        return table.announce(asked, from.ip(), nowNs, random);
    }

    /** Responds to a scrape. The counts come from "stopped" announces, which add no peer. */
    private byte[] scrape(List<Bytes> swarms, Endpoint from) {
        Map<Bytes, Announce.Response> counts = new LinkedHashMap<>();
        for (Bytes swarm : swarms) {
            Bytes noPeerId = Bytes.wrap(new byte[swarm.length()]);
            counts.put(swarm, announce(new Announce(swarm, noPeerId, 0, 0, 0, 0, Announce.Event.STOPPED, 0), from));
        }
        return HttpTracker.encodeScrape(counts);
    }

    /** Serves one HTTP request. The tracker also runs in the simulator, so it uses the sans-IO parser. */
    private final class HttpRequestHandler implements ByteLink.Handler {
        private static final Duration WITHIN = Duration.ofSeconds(15);

        private final HeadReader reader =
                new HeadReader(Syntax.LENIENT, HeadLimits.of(REQUEST_BYTES_MAX, HeadReader.HEADERS_MAX));
        private boolean responded;

        @Override
        public void begin(ByteLink link) {
            link.abortAfter(WITHIN);
        }

        @Override
        public void received(ByteLink link, ByteBuffer data) {
            try {
                Head head = responded ? null : reader.read(data);
                if (head != null) {
                    responded = true;
                    respond(link, head);
                }
            } catch (HttpException malformed) {
                link.abort();
            }
            data.position(data.limit());
        }

        private void respond(ByteLink link, Head head) {
            String[] line = head.line().split(" ", 3);
            int question = line.length < 2 ? -1 : line[1].indexOf('?');
            Endpoint from = link.link().remoteAddress().endpoint().orElseThrow();
            String path = question < 0 ? "" : line[1].substring(0, question);
            if (!line[0].equals("GET") || !(path.endsWith("/announce") || path.endsWith("/scrape"))) {
                answer(
                        link,
                        "404 Not Found",
                        "this is a BitTorrent tracker; use GET /announce or /scrape\n"
                                .getBytes(StandardCharsets.US_ASCII));
                return;
            }
            byte[] answer;
            try {
                String query = line[1].substring(question + 1);
                answer = path.endsWith("/scrape")
                        ? scrape(HttpTracker.parseScrape(query), from)
                        : HttpTracker.encode(announce(HttpTracker.parseRequest(query), from));
            } catch (IllegalArgumentException e) {
                answer = HttpTracker.refusal(String.valueOf(e.getMessage()));
            }
            answer(link, "200 OK", answer);
        }

        private static void answer(ByteLink link, String status, byte[] body) {
            Head head = new Head("HTTP/1.1 " + status)
                    .with("Content-Type", "text/plain")
                    .with("Content-Length", Integer.toString(body.length))
                    .with("Connection", "close");
            ByteArrayOutputStream all = new ByteArrayOutputStream();
            all.writeBytes(head.encode());
            all.writeBytes(body);
            link.send(all.toByteArray());
            link.finish();
        }

        @Override
        public void closed(ByteLink link) {}
    }

    @Override
    public void close() {
        udp.close();
        datagrams.close();
        links.close();
    }
}
