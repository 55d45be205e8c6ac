package dev.starling.internal.junit.network;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.libp2p.kad.wire.KadKey;
import dev.starling.internal.simulator.SimulatorAccess;
import dev.starling.ipfs.Source;
import dev.starling.libp2p.KadPeer;
import dev.starling.sim.SimulatedWorld;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;

/** The nodes of one simulated public network, and the placement of content and provider records on them. */
public final class Population {
    private static final double QUIC_FRACTION = 0.7;
    /** The lower quartile of the number of nodes that still served a provider record in RFM 17. */
    private static final int RECORD_HOLDERS = 12;

    private final SimulatedWorld world;
    private final RandomGenerator random;
    private final List<NetworkNode> nodes = new ArrayList<>();
    private final List<NetworkNode> providers;
    private final List<NetworkNode> departed;
    private final Keyspace keyspace;

    /** Creates one node for each behaviour in the list. */
    public Population(SimulatedWorld world, List<Behaviour> behaviours, double fullRelays) {
        this.world = world;
        random = SimulatorAccess.simulator(world).random("public network", 0);
        for (Behaviour behaviour : behaviours) {
            boolean quic = behaviour == Behaviour.BOOTSTRAP || random.nextDouble() < QUIC_FRACTION;
            nodes.add(
                    new NetworkNode(world, "ipfs-" + nodes.size(), behaviour, quic, random.nextDouble() < fullRelays));
        }
        keyspace = new Keyspace(nodes);
        nodes.forEach(node -> node.startOnDemand(this::routingTable));
        providers = having(List.of(Behaviour.HEALTHY, Behaviour.SLOW));
        departed = having(List.of(Behaviour.UNREACHABLE));
    }

    private List<NetworkNode> having(List<Behaviour> behaviours) {
        return nodes.stream()
                .filter(node -> behaviours.contains(node.behaviour()))
                .toList();
    }

    /** A table does not depend on the order in which the nodes start. */
    private List<NetworkNode> routingTable(NetworkNode node) {
        return keyspace.routingTable(
                node,
                SimulatorAccess.simulator(world)
                        .random("routing table", node.key().first()));
    }

    /** Returns the ids and addresses of the bootstrap nodes. */
    public List<KadPeer> bootstrapNodes() {
        return having(List.of(Behaviour.BOOTSTRAP)).stream()
                .map(NetworkNode::peer)
                .toList();
    }

    public int startedNodes() {
        return (int) nodes.stream().filter(NetworkNode::hasStarted).count();
    }

    /**
     * Puts content on a random node, and its provider record on the nodes around its key.
     *
     * @param outdatedRecords the chance that the record has an address at which the provider no longer is
     */
    public Cid provide(Source content, double outdatedRecords) {
        NetworkNode provider = any(providers);
        Cid root = provider.add(content, this::routingTable);
        List<KadPeer> records = new ArrayList<>();
        if (!departed.isEmpty()) {
            records.add(any(departed).peer());
        }
        List<Multiaddr> addresses = provider.peer().addresses();
        if (random.nextDouble() < outdatedRecords) {
            addresses = List.of(Multiaddr.parse("/ip4/12.0." + random.nextInt(256) + ".1/tcp/4001"));
        }
        records.add(new KadPeer(provider.peer().id(), addresses));

        Bytes multihash = root.hash().bytes();
        List<NetworkNode> holders = new ArrayList<>(keyspace.closest(KadKey.of(multihash)));
        holders.removeIf(node -> !node.behaviour().answers());
        Collections.shuffle(holders, random);
        holders.stream()
                .limit(RECORD_HOLDERS)
                .forEach(holder -> records.forEach(record -> holder.records().addProvider(multihash, record)));
        return root;
    }

    private NetworkNode any(List<NetworkNode> among) {
        return among.get(random.nextInt(among.size()));
    }
}
