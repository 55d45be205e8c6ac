package dev.starling.net.quic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.peer.Connection;
import dev.starling.peer.ConnectionEvent;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamType;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What go-libp2p and rust-libp2p do or take, and no Starling does. */
@Timeout(60)
@Tag("system")
class OtherStacksTest {
    private static final Duration SOON = Duration.ofSeconds(20);

    /** A certificate with a key of Ed25519 that was made for this test, from 2020 on for a hundred years; that key; its peer. */
    private static final String CERTIFICATE = """
            MIIBlTCCAUegAwIBAgIQZa8NMEsiY3nlaoEfcuUEejAFBgMrZXAwKzEpMCcGA1UEAwwgNjVhZjBkMzA0YjIyNjM3OWU1NmE4MTFm
            NzJlNTA0N2EwIBcNMTkxMjMxMjMwMDAwWhgPMjExOTEyMzEyMzAwMDBaMCsxKTAnBgNVBAMMIDY1YWYwZDMwNGIyMjYzNzllNTZh
            ODExZjcyZTUwNDdhMCowBQYDK2VwAyEAG8R0xkV1Uv1n9bA4XvdwtxhYCIRBicV6IlNBj2Ek6XijfzB9MHsGCisGAQQBg6JaAQEB
            Af8EajBoBCQIARIgsRPLPluOTmfCciXJ2kwIXmLDeUFcJuZ3A0kxoC0V0lMEQA5ahMK85yH6cB1AVkk12+J451ykaK7NgVz9AbtZ
            NzCo2/6mH6ZdqXp5gXGy6g4rL5QVvYWx+p3DdG9YTBfRsQEwBQYDK2VwA0EAo2vt0+XWGjmPw0hizE5jnx2vSJzgge7oia0lZ/FX
            jvaQS3+nwUVbBbFdt6+o2OhWZvCebhZXFdiDURpiUDjdAg==
            """;

    private static final String KEY = "MC4CAQAwBQYDK2VwBCIEIArvCa0dwxUna+edPnRlMmt4las3P7tRuPyO54k/FDoZ";
    private static final String PEER = "12D3KooWMjbqWT8cbizXGQ954mUhc6iD9t3FwTBVBBEUe6FAdY2E";

    private final QuicPeers peers = new QuicPeers();
    private final CompletableFuture<PeerId> opened = new CompletableFuture<>();
    private final CompletableFuture<ConnectionEvent.Closed> closed = new CompletableFuture<>();
    private final Peer peer = peers.peer(
            QuicOptions.DEFAULT,
            options -> options.listen("/ip4/127.0.0.1/udp/0/quic-v1").onConnection(event -> {
                if (event instanceof ConnectionEvent.Opened(Connection connection)) {
                    opened.complete(connection.remote());
                } else if (event instanceof ConnectionEvent.Closed over) {
                    closed.complete(over);
                }
            }));

    @AfterEach
    void close() {
        peers.close();
        assertThat(peers.failures).isEmpty();
    }

    private Connection dial(int port) {
        return peer.connect(List.of(Multiaddr.parse("/ip4/127.0.0.1/udp/" + port + "/quic-v1")), SOON);
    }

    /** go-libp2p says STOP_SENDING in Close and CloseRead, rust-libp2p when a stream is dropped. */
    @Test
    void who_wants_to_hear_no_more_is_read_to_his_end_after_ours() throws Exception {
        BlockingQueue<Object> read = new LinkedBlockingQueue<>();
        peer.handle("/long", stream -> {
            try {
                read.add(stream.readExactly(1).length);
                stream.readExactly(1);
                stream.closeWrite();
                read.add(stream.readAll(4 << 20).length);
            } catch (PeerException e) {
                read.add(e.getMessage());
            }
        });
        try (RawPeer raw = new RawPeer()) {
            QuicChannel connection = raw.dial(QuicPeers.port(peer));
            QuicStreamChannel stream = RawPeer.open(connection, QuicStreamType.BIDIRECTIONAL);
            RawPeer.write(stream, RawPeer.beginning("/long"));
            RawPeer.write(stream, new byte[1]);
            assertThat(read.take()).isEqualTo(1);
            stream.shutdownInput(0).sync();
            stream.writeAndFlush(stream.alloc().buffer().writeZero(1 + (2 << 20)))
                    .addListener(QuicStreamChannel.SHUTDOWN_OUTPUT);
            assertThat(read.poll(SOON.toSeconds(), TimeUnit.SECONDS)).isEqualTo(2 << 20);
        }
    }

    @Test
    void a_stateless_reset_ends_a_connection_that_we_have_dialed_and_a_forged_one_does_not() throws Exception {
        byte[] reset = new byte[42];
        new SplittableRandom(1).nextBytes(reset);
        reset[0] = 0x55;
        try (RawPeer raw = new RawPeer()) {
            dial(raw.listen(Arrays.copyOfRange(reset, 26, 42)));
            byte[] forged = reset.clone();
            forged[41]++;
            raw.send(forged);
            Thread.sleep(100);
            assertThat(closed).isNotDone();
            raw.silence();
            raw.send(reset);
            assertThat(closed.get(SOON.toSeconds(), TimeUnit.SECONDS).code()).isNotEqualTo("timeout");
        }
    }

    private static RawPeer withEd25519() throws Exception {
        return new RawPeer(
                Base64.getMimeDecoder().decode(CERTIFICATE),
                "Ed25519",
                Base64.getDecoder().decode(KEY));
    }

    @Test
    void one_whom_we_dial_may_have_a_certificate_with_a_key_of_ed25519() throws Exception {
        try (RawPeer raw = withEd25519()) {
            assertThat(dial(raw.listen(new byte[16])).remote()).hasToString(PEER);
        }
    }

    @Test
    void so_may_one_who_dials_us() throws Exception {
        try (RawPeer raw = withEd25519()) {
            raw.dial(QuicPeers.port(peer));
            assertThat(opened.get(SOON.toSeconds(), TimeUnit.SECONDS)).hasToString(PEER);
        }
    }

    @Test
    void a_dial_leaves_only_from_a_listening_address_that_leads_there() {
        Map<String, String> devices = Map.of(
                "192.168.1.5",
                "eth0",
                "192.168.1.6",
                "eth0",
                "169.254.7.7",
                "eth0",
                "10.8.0.2",
                "tun0",
                "127.0.0.1",
                "lo");
        SourceRoutes exits = new SourceRoutes(
                to -> Optional.of(NetUtil.createInetAddressFromIpAddressString("192.168.1.5")),
                own -> Optional.of(devices.get(own.getHostAddress())));
        InetSocketAddress far = new InetSocketAddress(NetUtil.createInetAddressFromIpAddressString("192.0.2.7"), 4001);
        assertThat(devices.keySet().stream()
                        .filter(own -> exits.canReach(NetUtil.createInetAddressFromIpAddressString(own), far)))
                .containsExactlyInAnyOrder("192.168.1.5", "192.168.1.6");
    }
}
