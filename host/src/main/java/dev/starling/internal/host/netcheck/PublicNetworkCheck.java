package dev.starling.internal.host.netcheck;

import dev.starling.core.Bytes;
import dev.starling.dht.Dht;
import dev.starling.dht.DhtOptions;
import dev.starling.dht.DhtQuery;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.internal.host.link.TimedFetcher;
import dev.starling.internal.host.netcheck.StepResult.Status;
import dev.starling.internal.host.netcheck.StepResult.Step;
import dev.starling.libp2p.KadPeer;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.Pending;
import dev.starling.peer.World;
import dev.starling.reach.Connectivity;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Checks step by step whether this machine can use an IPFS network. It joins with temporary identities, and stores nothing in the DHT.
 * An instance runs once.
 */
public final class PublicNetworkCheck {
    private static final int KEY_BYTES = 32;
    /** A lookup in a network of this size or more returns this many nodes. */
    private static final int CLOSEST = 20;

    /**
     * The network to check.
     *
     * @param routers the base URLs of the delegated routers
     * @param timeout the time limit of each step
     * @param listen adds the listeners of the peer whose reachability is tested
     */
    public record Target(
            List<Multiaddr> bootstrap,
            DhtOptions dht,
            List<URI> routers,
            Duration timeout,
            Consumer<PeerOptions> listen) {}

    private final World world;
    private final Target target;
    private final Waiter waiter;
    private final Consumer<StepResult> listener;
    private final List<StepResult> results = new ArrayList<>();

    /**
     * Prepares a check.
     *
     * @param listener receives each result as soon as its step has ended
     * @param checkCancelled called regularly during each wait, which it ends by throwing
     */
    public PublicNetworkCheck(World world, Target target, Consumer<StepResult> listener, Runnable checkCancelled) {
        this.world = world;
        this.target = target;
        this.listener = listener;
        waiter = new Waiter(world, target.timeout(), checkCancelled);
    }

    /**
     * Runs all steps, and blocks until they have ended.
     *
     * @param http performs requests to delegated routers
     * @return one result for each step
     */
    public List<StepResult> run(TimedFetcher http) {
        BootstrapProbe bootstrap = new BootstrapProbe(waiter, target.bootstrap());
        step(Step.DNS, bootstrap::resolve);
        if (step(Step.BOOTSTRAP, bootstrap::dial) == Status.FAILED) {
            List.of(Step.DHT, Step.REACHABILITY, Step.RELAY)
                    .forEach(step -> step(step, () -> new Finding(Status.SKIPPED, "no bootstrap node was reached")));
        } else {
            try (Peer peer = world.peer(options -> {
                target.bootstrap().forEach(address -> options.bootstrap(address.toString()));
                target.listen().accept(options.srp(false).security(BootstrapProbe.SECURITY));
            })) {
                step(Step.DHT, () -> lookUp(peer));
                step(Step.REACHABILITY, () -> testReachability(peer));
                step(Step.RELAY, () -> testRelay(peer));
            }
        }
        step(Step.ROUTER, () -> RouterProbe.run(waiter, target.routers(), http));
        return List.copyOf(results);
    }

    private Status step(Step step, Supplier<Finding> probe) {
        Duration start = world.elapsed();
        Finding finding = probe.get();
        StepResult result = new StepResult(
                step, finding.status(), world.elapsed().minus(start), finding.summary(), finding.details());
        results.add(result);
        listener.accept(result);
        return result.status();
    }

    private Finding lookUp(Peer peer) {
        Dht dht = Dht.on(peer, target.dht().mode(DhtOptions.Mode.CLIENT));
        if (!waiter.until(() -> dht.status().routingTableSize() > 0)) {
            return new Finding(
                    Status.FAILED,
                    "no bootstrap node answered a DHT request; check that one is a DHT server of this network",
                    counters(peer, "bootstrap.", "host.kad-"));
        }
        byte[] key = new byte[KEY_BYTES];
        world.random().nextBytes(key);
        DhtQuery<List<KadPeer>> lookup = dht.findClosestPeers(Bytes.wrap(key));
        waiter.until(lookup.result()::isDone);
        List<String> details = counters(peer, "swarm.dials", "host.kad-");
        try {
            int found = lookup.await(Duration.ZERO).size();
            String summary = "a lookup of a random key found " + found + " of the " + CLOSEST + " closest nodes";
            return new Finding(found < CLOSEST ? Status.WARNING : Status.OK, summary, details);
        } catch (PeerException e) {
            return new Finding(Status.FAILED, "a lookup of a random key failed: " + e.getMessage(), details);
        }
    }

    private Finding testReachability(Peer peer) {
        Supplier<Boolean> refuted = () -> peer.status().counters().getOrDefault("host.reach-unreachable", 0L) > 0;
        waiter.until(() -> !Connectivity.confirmedAddresses(peer).isEmpty() || refuted.get());
        List<Multiaddr> open = new ArrayList<>(Connectivity.confirmedAddresses(peer));
        boolean reached = !open.isEmpty();
        open.removeAll(Connectivity.unconfirmedAddresses(peer));
        List<String> details = new ArrayList<>();
        open.forEach(address -> details.add("reachable at " + address));
        Connectivity.describeNat(peer).ifPresent(details::add);
        details.addAll(counters(peer, "host.reach-"));
        if (!open.isEmpty()) {
            return new Finding(Status.OK, "other peers can dial this machine directly", details);
        }
        if (reached) {
            return new Finding(
                    Status.OK, "this machine is behind a NAT that admits the peers that it has dialed", details);
        }
        return refuted.get()
                ? new Finding(
                        Status.OK, "this machine is behind a NAT or a firewall, so other peers need a relay", details)
                : new Finding(Status.WARNING, "no AutoNAT server gave a verdict in time", details);
    }

    private Finding testRelay(Peer peer) {
        Supplier<Boolean> direct =
                () -> !Connectivity.unconfirmedAddresses(peer).containsAll(Connectivity.confirmedAddresses(peer));
        waiter.until(() -> !circuits(peer).isEmpty() || direct.get());
        List<Multiaddr> circuits = circuits(peer);
        List<String> details = new ArrayList<>(counters(peer, "host.relay-"));
        if (circuits.isEmpty()) {
            return direct.get()
                    ? new Finding(Status.SKIPPED, "a machine that is directly reachable needs no relay")
                    : new Finding(
                            Status.FAILED,
                            "no relay granted a reservation, so other peers cannot connect; run 'starling seed' on a public server",
                            details);
        }
        Pending<Connection> call = world.pending();
        try (Peer caller =
                world.peer(options -> options.srp(false).listenByDefault(false).outboundOnly(true))) {
            world.spawn("relay check", () -> {
                try {
                    call.complete(caller.connect(circuits, target.timeout()));
                } catch (PeerException e) {
                    call.fail(e);
                }
            });
            waiter.until(call::isDone);
            if (call.await(Duration.ZERO).isEmpty()) {
                throw new PeerException(PeerException.Code.TIMEOUT, "no answer in time");
            }
            // The connection's address names the relay, but not necessarily the transport that led there.
            details.addFirst("reserved " + circuits.size() + " relay addresses, such as " + circuits.getFirst());
            return new Finding(
                    Status.OK, "a relay granted a reservation, and a second peer connected through it", details);
        } catch (PeerException e) {
            details.addFirst(String.valueOf(e.getMessage()));
            return new Finding(
                    Status.FAILED, "a relay granted a reservation, but no connection passed through it", details);
        }
    }

    private static List<Multiaddr> circuits(Peer peer) {
        return peer.addresses().stream()
                .filter(address -> address.has(MultiaddrProtocol.P2P_CIRCUIT))
                .toList();
    }

    /** Returns one line with the counters that begin with a prefix, or no line if there are none. */
    private static List<String> counters(Peer peer, String... prefixes) {
        List<String> selected = new ArrayList<>();
        for (Map.Entry<String, Long> counter : peer.status().counters().entrySet()) {
            if (List.of(prefixes).stream().anyMatch(counter.getKey()::startsWith)) {
                selected.add(counter.getKey() + "=" + counter.getValue());
            }
        }
        return selected.isEmpty() ? List.of() : List.of(String.join(" ", selected));
    }
}
