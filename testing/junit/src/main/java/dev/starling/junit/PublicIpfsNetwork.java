package dev.starling.junit;

import dev.starling.core.Endpoint;
import dev.starling.encoding.Cid;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.junit.network.Behaviour;
import dev.starling.internal.junit.network.Population;
import dev.starling.internal.simulator.SimulatorAccess;
import dev.starling.ipfs.Source;
import dev.starling.libp2p.KadPeer;
import dev.starling.sim.Latency;
import dev.starling.sim.SimulatedDns;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * A model of the public IPFS network in a {@link SimulatedWorld}: thousands of nodes that serve the DHT, Bitswap, AutoNAT and relays with
 * go-libp2p's limits. Some of them are unreachable, slow or unresponsive. The simulated DNS resolves {@link #BOOTSTRAP}, so a peer joins
 * with the options that it has in production.
 *
 * <pre>{@code
 * SimulatedWorld world = SimulatedWorld.seeded(1);
 * PublicIpfsNetwork network = PublicIpfsNetwork.on(world);
 * Cid cid = network.provide(Source.file(new byte[50_000]));
 * Peer laptop = world.nextNat(NatKind.PRC).peer(options -> options.bootstrap(PublicIpfsNetwork.BOOTSTRAP));
 * Bytes block = Ipfs.on(laptop).block(IpfsPath.of(cid));
 * }</pre>
 *
 * <p>A node starts when the first packet is sent to it, so a test pays only for the nodes that it meets. The nodes' routing tables are
 * fixed: a test's own peers can store records and can be looked up, but do not enter those tables. The reports behind the figures are in
 * docs/reference/public-network.md. This class is not thread-safe; use it only on the threads of its simulation.
 *
 * <p>In RFM 19, 5,440 of the 20,811 peers in routing tables were unreachable. The model drops their packets, which costs more time than a
 * refusal. It uses the share of stale entries in buckets that are not full for all buckets, although the first had only 3.78 %. The 12
 * holders of a record in RFM 17 include the Hydra boosters of that time; without them, there were about 9. The latency and the slow nodes
 * reproduce RFM 7, where dialing a provider in the cloud took 0.55 s on average, with a standard deviation of 0.48 s.
 *
 * <p>The shares of unresponsive nodes, outdated records, full relays and nodes with QUIC are assumed, and so is the time of 20 to 80 s
 * after which a node closes a connection. During an incident in 2023, 60 % of the nodes were unresponsive.
 */
public final class PublicIpfsNetwork {
    /** The bootstrap address of the real network and of this model. */
    public static final String BOOTSTRAP = "/dnsaddr/bootstrap.libp2p.io";

    private static final String DOMAIN = "bootstrap.libp2p.io";
    private static final int BOOTSTRAP_NODES = 4;
    /** With the slow nodes, this gives the mean and the spread of the dial times in RFM 7. */
    private static final Latency LATENCY =
            new Latency.LogNormal(Duration.ofMillis(80), 0.6, Duration.ofMillis(5), Duration.ofMillis(400));

    /**
     * The size of a network and the fractions of its troublesome nodes. Each setter returns this object, and throws an
     * {@link IllegalArgumentException} for a value outside its range. This class is not thread-safe.
     */
    public static final class Options {
        private static final int NODES_MIN = 50;
        private static final int NODES_MAX = 50_000;

        private int nodes = 5000;
        private double unreachable = 0.26;
        private double slow = 0.05;
        private double unresponsive = 0.05;
        private double fullRelays = 0.3;
        private double outdatedRecords = 0.1;

        private Options() {}

        /** Sets the number of nodes, from 50 to 50,000. The default is 5,000. */
        public Options nodes(int count) {
            if (count < NODES_MIN || count > NODES_MAX) {
                throw new IllegalArgumentException(
                        "the number of nodes must be between " + NODES_MIN + " and " + NODES_MAX + ", not " + count);
            }
            nodes = count;
            return this;
        }

        /** Sets the fraction of all nodes that are in routing tables, but never respond to a dial. The default is 0.26. */
        public Options unreachable(double fraction) {
            unreachable = checked("unreachable", fraction);
            return this;
        }

        /** Sets the fraction of the reachable nodes whose packets take about 0.65 s. The default is 0.05. */
        public Options slow(double fraction) {
            slow = checked("slow", fraction);
            return this;
        }

        /** Sets the fraction of the reachable nodes that never answer a DHT request. The default is 0.05. */
        public Options unresponsive(double fraction) {
            unresponsive = checked("unresponsive", fraction);
            return this;
        }

        /** Sets the fraction of the relays that refuse every reservation. The default is 0.3. */
        public Options fullRelays(double fraction) {
            fullRelays = checked("fullRelays", fraction);
            return this;
        }

        /** Sets the fraction of {@linkplain #provide provided} content whose record has only a former address. The default is 0.1. */
        public Options outdatedRecords(double fraction) {
            outdatedRecords = checked("outdatedRecords", fraction);
            return this;
        }

        private static double checked(String name, double fraction) {
            if (!(fraction >= 0 && fraction <= 1)) {
                throw new IllegalArgumentException(name + " must be a fraction between 0 and 1, not " + fraction);
            }
            return fraction;
        }

        private List<Behaviour> behaviours() {
            int gone = (int) Math.round(nodes * unreachable);
            List<Behaviour> all = new ArrayList<>(Collections.nCopies(BOOTSTRAP_NODES, Behaviour.BOOTSTRAP));
            all.addAll(Collections.nCopies(gone, Behaviour.UNREACHABLE));
            all.addAll(Collections.nCopies((int) Math.round((nodes - gone) * slow), Behaviour.SLOW));
            all.addAll(Collections.nCopies((int) Math.round((nodes - gone) * unresponsive), Behaviour.UNRESPONSIVE));
            if (all.size() >= nodes) {
                throw new IllegalArgumentException(
                        "no healthy node is left among " + nodes + " with the fractions unreachable " + unreachable
                                + ", slow " + slow + " and unresponsive " + unresponsive + "; lower one of them");
            }
            all.addAll(Collections.nCopies(nodes - all.size(), Behaviour.HEALTHY));
            return all;
        }
    }

    private final Population population;
    private final double outdatedRecords;

    private PublicIpfsNetwork(Population population, double outdatedRecords) {
        this.population = population;
        this.outdatedRecords = outdatedRecords;
    }

    /** Returns the default options, for {@link #on(SimulatedWorld, Options)}. */
    public static Options options() {
        return new Options();
    }

    /** Creates a network with the default options. See {@link #on(SimulatedWorld, Options)}. */
    public static PublicIpfsNetwork on(SimulatedWorld world) {
        return on(world, options());
    }

    /**
     * Creates a network, without blocking. It sets the latency of all its
     * paths to a log-normal distribution with a median of 80 ms. Create at most one network in a world.
     *
     * @throws IllegalArgumentException if the fractions leave no healthy node
     */
    public static PublicIpfsNetwork on(SimulatedWorld world, Options options) {
        List<Behaviour> behaviours = options.behaviours();
        world.links(SimulatorAccess.simulator(world).links().latency(LATENCY));
        Population population = new Population(world, behaviours, options.fullRelays);
        register(population.bootstrapNodes(), world.dns());
        return new PublicIpfsNetwork(population, options.outdatedRecords);
    }

    /** As in the real list, a client needs two rounds of TXT queries and then address queries. */
    private static void register(List<KadPeer> nodes, SimulatedDns dns) {
        List<String> list = new ArrayList<>();
        for (KadPeer node : nodes) {
            String name = "node" + list.size() + "." + DOMAIN;
            Endpoint at = node.addresses().getFirst().endpoint().orElseThrow();
            list.add("dnsaddr=/dnsaddr/" + name + "/p2p/" + node.id());
            dns.address(name, at.ip());
            dns.txtRecords(
                    "_dnsaddr." + name,
                    node.addresses().stream()
                            .map(address -> "dnsaddr="
                                    + address.withPeerId(node.id())
                                            .toString()
                                            .replace("/ip4/" + at.ip(), "/dns/" + name))
                            .toArray(String[]::new));
        }
        dns.txtRecords("_dnsaddr." + DOMAIN, list.toArray(String[]::new));
    }

    /** Returns the IP addresses of the four bootstrap nodes, with their peer ids. Their DNS names are node0 to node3.bootstrap.libp2p.io. */
    public List<Multiaddr> bootstrapAddresses() {
        return population.bootstrapNodes().stream()
                .flatMap(node -> node.addresses().stream().map(address -> address.withPeerId(node.id())))
                .toList();
    }

    /**
     * Puts content on one random node that is reachable and may be slow, and blocks until that node serves it. The provider record of the
     * root is stored on at most 12 of the 20 closest nodes, together with that of a provider that has left.
     *
     * @return the CID of the root
     */
    public Cid provide(Source content) {
        return population.provide(content, outdatedRecords);
    }

    /** Returns the number of nodes that have started, because they were dialed or provide content. */
    public int startedNodes() {
        return population.startedNodes();
    }
}
