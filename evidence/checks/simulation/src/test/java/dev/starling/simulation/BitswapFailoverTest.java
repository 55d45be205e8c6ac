package dev.starling.simulation;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.Cid;
import dev.starling.internal.host.spi.InternalConnection;
import dev.starling.ipfs.ImportProfile;
import dev.starling.ipfs.Ipfs;
import dev.starling.ipfs.IpfsOptions;
import dev.starling.ipfs.IpfsPath;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A download continues when one of two connections to its provider ends. */
class BitswapFailoverTest {
    private static final String LISTEN = "/ip4/0.0.0.0/tcp/4001";
    private static final Duration TIMEOUT = ofSeconds(10);

    private final SimulatedWorld world = SimulatedWorld.seeded(1).latency(ofMillis(20), ofMillis(20));

    @AfterEach
    void closeWorld() {
        Baseline.close(world);
    }

    private Peer newPeer() {
        Peer peer = world.peer(options -> options.srp(false).listen(LISTEN));
        Ipfs.on(peer, IpfsOptions.defaults().withoutDht().timeout(ofMinutes(2)));
        return peer;
    }

    /** Returns the duration of a download, during which a fault occurs. */
    private Duration download(Peer client, Peer provider, Runnable fault) throws IOException {
        return download(client, provider, ofMillis(200), fault);
    }

    private Duration download(Peer client, Peer provider, Duration faultAfter, Runnable fault) throws IOException {
        byte[] content = new byte[3 << 20];
        new Random(1).nextBytes(content);
        Cid root = Ipfs.on(provider).add(new ByteArrayInputStream(content), ImportProfile.UNIXFS_V1_2025);
        Ipfs ipfs = Ipfs.on(client);
        world.run(ofSeconds(2));
        Duration began = world.elapsed();
        world.at(began.plus(faultAfter), fault);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ipfs.copyRange(IpfsPath.of(root), 0, content.length, out);
        assertThat(out.toByteArray()).isEqualTo(content);
        Duration took = world.elapsed().minus(began);
        assertThat(took).isGreaterThan(faultAfter);
        return took;
    }

    /** After simultaneous dials, the wants and the blocks use different connections. */
    private List<Connection> connectTwice(Peer client, Peer provider) {
        world.spawn("dial", () -> provider.dialNewConnection(client.addresses(), TIMEOUT));
        client.dialNewConnection(provider.addresses(), TIMEOUT);
        world.run(ofSeconds(1));
        assertThat(provider.connections()).hasSize(2);
        return provider.connections();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void a_download_continues_when_either_connection_is_lost(int index) throws IOException {
        Peer client = newPeer();
        Peer provider = newPeer();
        HostConnection lost = (HostConnection) connectTwice(client, provider).get(index);
        Runnable abort = () -> lost.loop().execute(() -> lost.abort("test", "aborted by the test"));
        assertThat(download(client, provider, abort)).isLessThan(ofSeconds(3));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void a_download_continues_when_either_connection_is_retired(int index) throws IOException {
        Peer client = newPeer();
        Peer provider = newPeer();
        HostConnection retired = (HostConnection) connectTwice(client, provider).get(index);
        assertThat(download(
                        client, provider, () -> InternalConnection.of(retired).retire()))
                .isLessThan(ofSeconds(3));
    }

    @ParameterizedTest
    @CsvSource({"true, 110", "true, 200", "false, 200", "false, 230", "false, 250"})
    void a_download_continues_when_either_side_reconnects_from_a_new_address(boolean clientMoves, int afterMs)
            throws IOException {
        Peer fixed = newPeer();
        world.nextNat(NatKind.PRC);
        Peer moving = newPeer();
        moving.connect(fixed.addresses(), TIMEOUT);
        Runnable move = () -> {
            world.host(moving).changePublicAddress();
            world.spawn("dial", () -> moving.dialNewConnection(fixed.addresses(), TIMEOUT));
        };
        assertThat(download(clientMoves ? moving : fixed, clientMoves ? fixed : moving, ofMillis(afterMs), move))
                .isLessThan(ofSeconds(3));
    }
}
