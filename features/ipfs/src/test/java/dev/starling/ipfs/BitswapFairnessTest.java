package dev.starling.ipfs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.Cid;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.ipfs.bitswap.BitswapCodec;
import dev.starling.internal.ipfs.bitswap.BitswapMessage;
import dev.starling.internal.ipfs.bitswap.BitswapVersion;
import dev.starling.internal.ipfs.exchange.Exchange;
import dev.starling.internal.ipfs.exchange.Routing;
import dev.starling.internal.ipfs.ipld.Blocks;
import dev.starling.internal.simulator.SimulatorAccess;
import dev.starling.peer.Peer;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.sim.LinkModel;
import dev.starling.testing.accounts.StillUses;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A provider with 4 MiB for waiting responses, and peers that request blocks and never read them. */
@Tag("large")
class BitswapFairnessTest extends SimulatedPeers {
    private static final BitswapVersion VERSION = BitswapVersion.V1_2;
    private static final int READERS = 12;

    private final Peer provider = newPeer();
    private final List<Cid> blocks = new ArrayList<>();
    private boolean finished;

    @AfterEach
    void stopRequesting() {
        finished = true;
    }

    private void serveWithSmallHeap() {
        HandmadeDag dag = new HandmadeDag();
        for (int index = 0; index < 4; index++) {
            blocks.add(dag.block(Cid.RAW, randomBytes(800_000 + index)).cid());
        }
        ProtocolHost real = ProtocolHost.of(provider);
        HeapBudgets budgets = new HeapBudgets(64 << 20);
        ProtocolHost host = (ProtocolHost) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {InternalHost.class},
                (proxy, method, arguments) ->
                        method.getName().equals("budgets") ? budgets : method.invoke(real, arguments));
        OwnBlocks own = new OwnBlocks(host, dag.store(), warning -> {});
        real.add(new Exchange(host, own, new Routing(null, null, List.of(), List.of(), TIMEOUT)));
    }

    /** The peer repeats its wants, so a reset does not get rid of it. */
    private void startPeerThatNeverReads() {
        Peer peer = newPeer();
        peer.handle(VERSION.protocol(), stream -> world.sleep(Duration.ofHours(1)));
        Stream stream = peer.connect(provider.addresses().getFirst()).open(VERSION.protocol());
        List<BitswapMessage.Entry> wants = blocks.stream()
                .map(cid -> new BitswapMessage.Entry(cid, BitswapMessage.Kind.WANT_BLOCK, 1, true))
                .toList();
        world.spawn("wants", () -> {
            while (!finished) {
                for (ByteBuffer piece : BitswapCodec.encode(BitswapMessage.request(wants), VERSION)) {
                    stream.write(Blocks.copy(piece));
                }
                world.sleep(Duration.ofSeconds(1));
            }
        });
    }

    @Test
    @StillUses(
            accounts = {
                StillUses.OPEN_STREAM,
                "internal.ipfs.exchange.Exchange inboundStreams",
                "internal.ipfs.bitswap.ServeMachine"
            },
            reason = "the peers never read")
    void peers_that_never_read_do_not_pause_the_responses_to_others() throws IOException {
        serveWithSmallHeap();
        for (int count = 0; count < 8; count++) {
            startPeerThatNeverReads();
        }
        world.sleep(Duration.ofSeconds(5));
        Ipfs reader = start(newPeer(), DIRECT, provider);
        for (Cid block : blocks) {
            Duration before = world.elapsed();
            assertThat(cat(reader, IpfsPath.of(block))).hasSizeGreaterThanOrEqualTo(800_000);
            assertThat(world.elapsed().minus(before)).isLessThan(Duration.ofSeconds(1));
        }
        assertThat(counted(provider, "bitswap-reader-stalled")).isGreaterThanOrEqualTo(4);
        assertThat(provider.status().counters())
                .containsEntry("limits.bitswap-unsent-memory", counted(provider, "bitswap-reader-stalled"));
    }

    /** Each reader gets so little of the uplink that it grants no credit for several seconds. */
    @Test
    void many_readers_behind_a_slow_uplink_all_get_their_block() {
        serveWithSmallHeap();
        LinkModel link = SimulatorAccess.simulator(world).links();
        SimulatorAccess.simulator(world)
                .link(SimulatorAccess.node(world, provider), link.bandwidth(1_000_000, 64 << 10));
        IpfsPath block = IpfsPath.of(blocks.getFirst());
        List<Duration> ends = new ArrayList<>();
        List<Ipfs> readers = new ArrayList<>();
        while (readers.size() < READERS) {
            readers.add(start(newPeer(), DIRECT.timeout(Duration.ofMinutes(5)), provider));
        }
        for (Ipfs reader : readers) {
            world.spawn("reader", () -> {
                reader.block(block);
                ends.add(world.elapsed());
            });
        }
        // The uplink needs 6.4 s for each block, and readers repeat their wants while they wait.
        world.sleep(Duration.ofMinutes(4));
        assertThat(ends).hasSize(READERS);
        assertThat(counted(provider, "bitswap-reader-stalled")).isLessThanOrEqualTo(READERS);
    }

    @Test
    @StillUses(
            accounts = {StillUses.OPEN_STREAM, "internal.ipfs.exchange.Exchange inboundStreams"},
            reason = "a peer never reads")
    void a_single_stalled_stream_is_left_alone_while_there_is_enough_memory() throws IOException {
        serveWithSmallHeap();
        startPeerThatNeverReads();
        world.sleep(Duration.ofSeconds(5));
        assertThat(cat(start(newPeer(), DIRECT, provider), IpfsPath.of(blocks.getFirst())))
                .hasSize(800_000);
        assertThat(counted(provider, "bitswap-reader-stalled")).isZero();
    }
}
