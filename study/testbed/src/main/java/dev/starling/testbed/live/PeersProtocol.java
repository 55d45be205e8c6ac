package dev.starling.testbed.live;

import dev.starling.testbed.ControlText;
import dev.starling.testbed.MainJob;
import dev.starling.testbed.Topology;
import dev.starling.testbed.run.Answer;
import dev.starling.testbed.run.Network;
import dev.starling.testbed.run.OpenFiles;
import dev.starling.testbed.run.Protocol;
import dev.starling.testbed.run.Setup;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Peers that are linked in a topology.
 *
 * @param patience the timeout of each command
 * @param banks whether the peers continuously transfer tokens, which gives snapshots a state to record
 */
public record PeersProtocol(MainJob.Transport transport, Topology topology, Duration patience, boolean banks)
        implements Protocol {
    public static final int REAL_PEERS_MAX = 1000;
    public static final int SIMULATED_PEERS_MAX = 10_000;

    /** The largest full mesh of which both protocols can take a snapshot. */
    public static final int FULL_MESH_PEERS_MAX = 32;

    private static final Topology SPARSE = Topology.parse("random:3");
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /** The time that a message may need for one hop of a line, with the default latency. */
    private static final Duration HOP = Duration.ofMillis(150);

    /** An SRP peer knows 256 others, two of which are the bootstrap nodes. */
    private static final int SRP_DEGREE_MAX = 254;

    private static final List<Form> FORMS = List.of(
            new Form("ping", "ping a random peer from the first, then each peer from the previous one"),
            new Form("ping FROM TO", "send one ping from peer FROM to peer TO"),
            new Form("publish [FROM] [TEXT]", "publish a message to all peers, by default from the first"),
            new Form("snapshot [PEER]", "record the state of all peers while they keep running"),
            new Form("add", "start one more peer, linked to seven random others"),
            new Form("kill N", "stop peer N; kill seed N stops bootstrap node 1 or 2"),
            new Form("cut A B", "block all traffic between two peers"),
            new Form("heal [A B]", "undo a cut; without peers, end all cuts and partitions"),
            new Form("partition 0-4 | 5-9", "block all traffic between the parts"),
            new Form("topology SHAPE", "full, line, ring or random:K"),
            new Form("loss SHARE", "drop this fraction of datagrams, such as 0.05 or 5% (simulated only)"),
            new Form("latency MIN [MAX]", "set the one-way latency, such as 20ms 120ms (simulated only)"));

    /** Returns the protocol of the default test. A message may take longer in a line or a ring, where it passes many peers. */
    public static PeersProtocol forTest(MainJob.Transport transport, Topology topology, int peers) {
        boolean chain = topology.linkCount(peers) <= peers;
        Duration patience =
                chain && HOP.multipliedBy(peers).compareTo(PATIENCE) > 0 ? HOP.multipliedBy(peers) : PATIENCE;
        return new PeersProtocol(transport, topology, patience, /* banks= */ true);
    }

    /** Returns the default topology. The links of a full mesh grow with the square of the peers, so a larger network is sparse. */
    public static Topology topologyFor(int peers) {
        return peers <= FULL_MESH_PEERS_MAX ? Topology.EVERYBODY : SPARSE;
    }

    public PeersProtocol withTransport(MainJob.Transport other) {
        return new PeersProtocol(other, topology, patience, banks);
    }

    @Override
    public Kind kind() {
        return Kind.PEERS;
    }

    @Override
    public String label() {
        return transport.toString();
    }

    @Override
    public Map<String, Object> settings() {
        return Answer.fieldsOf("topology", topology.toString(), "patienceMs", patience.toMillis(), "banks", banks);
    }

    @Override
    public String commandLine(Setup setup) {
        return "testbed " + setup.commonOptions() + " --topology " + topology + " --transport " + transport;
    }

    @Override
    public List<Form> forms() {
        return FORMS;
    }

    @Override
    public String normalize(String line) {
        return ControlText.format(ControlText.parse(line));
    }

    @Override
    public void requireFeasible(Setup setup) {
        if (!setup.simulated() && setup.peers() > REAL_PEERS_MAX) {
            throw new IllegalArgumentException("a run on real sockets can have at most " + REAL_PEERS_MAX
                    + " peers, not " + setup.peers() + "; add --simulated, which allows " + SIMULATED_PEERS_MAX);
        }
        requireFeasible(topology, setup.peers(), setup.simulated());
    }

    /** Refuses a topology that this protocol or this process cannot hold. */
    void requireFeasible(Topology wanted, int peers, boolean simulated) {
        Optional<String> obstacle = obstacle(wanted, peers, simulated);
        Optional<String> shortage = memoryShortage(wanted, peers);
        if (obstacle.isEmpty() && shortage.isEmpty()) {
            return;
        }
        // The estimate of the memory is a lower bound, so the advice leaves room for twice as many peers.
        int fewer = peers;
        while (fewer > 2
                && (obstacle(topologyFor(fewer), fewer, simulated).isPresent()
                        || memoryShortage(topologyFor(fewer), 2 * fewer).isPresent())) {
            fewer = fewer * 9 / 10;
        }
        String message = "a testbed of " + peers + " peers in the topology " + wanted + " "
                + obstacle.or(() -> shortage).orElseThrow() + " use " + (fewer == peers ? "" : fewer + " peers in ")
                + "the topology " + topologyFor(fewer);
        throw obstacle.isPresent() ? new IllegalArgumentException(message) : new Setup.HeapTooSmall(message);
    }

    /** Returns the reason why a network cannot work, up to the advice to use a smaller one. */
    private Optional<String> obstacle(Topology wanted, int peers, boolean simulated) {
        long links = wanted.linkCount(peers);
        long degree = 2 * links / peers;
        if (transport == MainJob.Transport.UDP && degree > SRP_DEGREE_MAX) {
            return Optional.of(
                    "needs " + degree + " links at each peer, but an SRP peer keeps at most " + SRP_DEGREE_MAX + ";");
        }
        long files = transport == MainJob.Transport.UDP ? 2L * peers : peers + 2 * links;
        return simulated ? Optional.empty() : OpenFiles.shortage(files);
    }

    private Optional<String> memoryShortage(Topology wanted, int peers) {
        long links = wanted.linkCount(peers);
        long mebibytes = heapKibibytes(peers, links) >> 10;
        long available = Runtime.getRuntime().maxMemory() >> 20;
        return mebibytes > available
                ? Optional.of("needs at least " + mebibytes + " MiB of memory for its " + links
                        + " links, and this process may use " + available + " MiB;")
                : Optional.empty();
    }

    /** Returns a lower bound of the heap. The factors are a little below what simulated peers and their links retain after the start. */
    private long heapKibibytes(int peers, long links) {
        return switch (transport) {
            case UDP -> 50L * peers + 2 * links;
            case TCP, WS -> 20L * peers + 40 * links;
            case QUIC -> 100L * peers + 90 * links;
        };
    }

    @Override
    public Network open(Network.Context context) {
        return new PeersNetwork(this, context);
    }

    /** Returns the settings of the job. */
    public MainJob.Settings jobSettings(Setup setup) {
        return new MainJob.Settings(
                transport,
                setup.peers(),
                topology,
                setup.simulated() ? "0.0.0.0" : "127.0.0.1",
                setup.seed(),
                patience,
                banks);
    }
}
