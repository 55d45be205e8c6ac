package dev.starling.testbed.demo;

import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.internal.simulator.Drop;
import dev.starling.internal.simulator.SimNode;
import dev.starling.internal.simulator.Simulator;
import dev.starling.internal.webrtc.ice.Candidate;
import dev.starling.internal.webrtc.ice.IceCredentials;
import dev.starling.sim.LinkModel;
import dev.starling.sim.NatKind;
import dev.starling.sim.Rule;
import dev.starling.testbed.demo.Scene.Row;
import dev.starling.testbed.demo.Scene.Shape;
import dev.starling.testbed.demo.Scene.Tone;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

/** Two homes behind routers and a public server. It turns each datagram that arrives or is dropped into a frame. */
final class NatNetwork {
    private static final String SERVER = "server";
    private static final String INTERNET = "internet";
    private static final int ALICE_PORT = 5000;
    private static final int BOB_PORT = 6000;

    /** A peer and its router. */
    record Home(String name, IcePeer peer, SimNode<IcePeer.Command, Void> node) {
        String id() {
            return name.toLowerCase(Locale.ROOT);
        }

        String router() {
            return id() + "-router";
        }
    }

    /** The sender of a datagram, and its addresses on the internet. */
    private record Route(int site, Endpoint from, Endpoint to) {}

    final Simulator simulator;
    final Home alice;
    final Home bob;
    private final NatKind routers;
    private final SimNode<Void, Void> server;

    @SuppressWarnings("IdentityHashMapUsage") // The simulator delivers the array that was sent.
    private final Map<byte[], Route> inFlight = new IdentityHashMap<>();
    /** The recorded frames by their text, so that a retransmission is counted instead of shown. */
    private final Map<String, Frame> frames = new LinkedHashMap<>();

    private final Map<String, Integer> repeats = new LinkedHashMap<>();
    private Predicate<IcePacket> recorded = packet -> false;
    private int dropped;

    NatNetwork(long seed, NatKind routers) {
        this.routers = routers;
        simulator = new Simulator(seed, LinkModel.DEFAULT);
        server = simulator.add(new Observed<>(SERVER, new RelayServer()), NatKind.OPEN, event -> {});
        server.open(0, RelayServer.PORT);
        alice = home("Alice", ALICE_PORT, /* controlling= */ true);
        bob = home("Bob", BOB_PORT, /* controlling= */ false);
        simulator.add(passing -> {
            inFlight.put(passing.data(), new Route(passing.fromSite(), passing.from(), passing.to()));
            return Rule.Verdict.PASS;
        });
        simulator.onLoss((nowNs, site, to, data, reason) -> lost(site, to, data, reason));
    }

    private Home home(String name, int port, boolean controlling) {
        IcePeer peer = new IcePeer(IceCredentials.generate(simulator.random("credentials", port)), controlling);
        SimNode<IcePeer.Command, Void> node =
                simulator.add(new Observed<>(name.toLowerCase(Locale.ROOT), peer), routers, event -> {});
        node.open(0, port);
        return new Home(name, peer, node);
    }

    List<Home> homes() {
        return List.of(alice, bob);
    }

    Endpoint serverAddress() {
        return Objects.requireNonNull(server.local(0));
    }

    /** Returns the path between the peers: {@code direct}, {@code relayed} or {@code none}. */
    String path() {
        if (!alice.peer.isConnected() || !bob.peer.isConnected()) {
            return "none";
        }
        return alice.peer.isRelayed() || bob.peer.isRelayed() ? "relayed" : "direct";
    }

    // ---- recording

    /** Runs an action, and returns the frames of the selected datagrams that arrived or were dropped meanwhile. */
    List<Frame> record(Predicate<IcePacket> selection, Runnable action) {
        frames.clear();
        repeats.clear();
        dropped = 0;
        recorded = selection;
        action.run();
        recorded = packet -> false;
        List<Frame> result = new ArrayList<>();
        frames.forEach((text, frame) -> {
            int count = repeats.getOrDefault(text, 1);
            String full = count == 1 ? text : text + " This happens " + count + " times.";
            result.add(new Frame(frame.timeMs(), full, frame.packets(), frame.scene()));
        });
        return result;
    }

    /** Returns the number of datagrams that were dropped during the latest recording. */
    int dropped() {
        return dropped;
    }

    Frame frame(String text, List<Frame.Packet> packets) {
        return new Frame(simulator.nowNs() / 1e6, text, packets, scene());
    }

    private void add(IcePacket packet, String text, List<String> path, boolean lost) {
        if (recorded.test(packet)) {
            dropped += lost ? 1 : 0;
            repeats.merge(text, 1, Integer::sum);
            frames.computeIfAbsent(text, key -> frame(text, List.of(new Frame.Packet(path, packet.label(), lost))));
        }
    }

    private Optional<Home> homeAt(int site) {
        return homes().stream().filter(home -> home.node.site() == site).findFirst();
    }

    private List<String> outwards(int site) {
        return new ArrayList<>(
                homeAt(site).map(home -> List.of(home.id(), home.router())).orElse(List.of(SERVER)));
    }

    private String subject(int site, IcePacket packet) {
        String fromServer = packet.isBetweenPeers() ? "The forwarded " : "The server's ";
        return homeAt(site).map(home -> home.name + "'s ").orElse(fromServer) + packet.label();
    }

    private void arrived(String receiver, byte[] data) {
        Route route = Objects.requireNonNull(inFlight.remove(data), "every datagram crosses the internet");
        IcePacket packet = IcePacket.of(data);
        Optional<Home> home =
                homes().stream().filter(each -> each.id().equals(receiver)).findFirst();
        List<String> path = outwards(route.site);
        home.ifPresent(target -> path.add(target.router()));
        path.add(receiver);
        String end = home.map(target -> "passes " + target.name + "'s router").orElse("reaches the server");
        String text = subject(route.site, packet) + " from " + route.from + " to " + route.to + " " + end + ". "
                + packet.content();
        add(packet, text.strip(), path, /* lost= */ false);
    }

    private void lost(int site, Endpoint to, byte[] data, Drop reason) {
        Route route = inFlight.remove(data);
        IcePacket packet = IcePacket.of(data);
        List<String> path = outwards(site);
        Optional<Home> target = homes().stream()
                .filter(home -> home.node.natTable().stream()
                        .anyMatch(entry -> entry.external().ip().equals(to.ip())))
                .findFirst();
        String why;
        if (reason == Drop.NAT_IN && target.isPresent()) {
            path.add(target.get().router());
            why = "is dropped by " + target.get().name + "'s router, which has no entry for it.";
        } else {
            path.add(to.ip().equals(serverAddress().ip()) ? SERVER : INTERNET);
            why = reason == Drop.UNREACHABLE
                    ? "is lost, because the internet has no route to that address."
                    : "is dropped (" + reason.code() + ").";
        }
        String source = route == null ? "" : " from " + route.from;
        add(packet, subject(site, packet) + source + " to " + to + " " + why, path, /* lost= */ true);
    }

    /** Reports each datagram that a machine has handled. */
    private final class Observed<C> implements Machine<DatagramInput<C>, DatagramOutput<Void>> {
        private final String id;
        private final Machine<DatagramInput<C>, DatagramOutput<Void>> machine;

        Observed(String id, Machine<DatagramInput<C>, DatagramOutput<Void>> machine) {
            this.id = id;
            this.machine = machine;
        }

        @Override
        public void handle(DatagramInput<C> input, Env<? super DatagramOutput<Void>> env) {
            machine.handle(input, env);
            if (input instanceof DatagramInput.Received<C> received) {
                arrived(id, received.data());
            }
        }

        @Override
        public long deadlineNs() {
            return machine.deadlineNs();
        }
    }

    // ---- the scene

    private Scene scene() {
        List<Scene.Node> nodes = new ArrayList<>();
        List<Scene.Link> links = new ArrayList<>();
        List<Scene.Group> groups = new ArrayList<>();
        String kind = routers.isSymmetric() ? "symmetric NAT" : "cone NAT";
        for (Home home : homes()) {
            Tone tone = home.peer.isConnected() ? Tone.SUCCESS : Tone.PLAIN;
            nodes.add(new Scene.Node(home.id(), home.name, home.peer.local().toString(), Shape.PEER, tone));
            nodes.add(new Scene.Node(home.router(), "Router", kind, Shape.ROUTER, Tone.PLAIN));
            links.add(new Scene.Link(List.of(home.id(), home.router()), Tone.PLAIN));
            groups.add(new Scene.Group(home.name + "'s home", List.of(home.id(), home.router())));
        }
        nodes.add(new Scene.Node(SERVER, "Public server", serverAddress().toString(), Shape.SERVER, Tone.PLAIN));
        switch (path()) {
            case "direct" ->
                links.add(new Scene.Link(List.of(alice.id(), alice.router(), bob.router(), bob.id()), Tone.SUCCESS));
            case "relayed" ->
                links.add(new Scene.Link(
                        List.of(alice.id(), alice.router(), SERVER, bob.router(), bob.id()), Tone.SUCCESS));
            default -> {}
        }
        return new Scene(nodes, links, groups, homes().stream().map(this::table).toList());
    }

    private Scene.Table table(Home home) {
        List<Row> rows = new ArrayList<>();
        for (SimNode.NatEntry entry : home.node.natTable()) {
            String remote = entry.remoteAddress() + ":" + entry.remotePort();
            long seconds = Math.ceilDiv(entry.expiresNs() - simulator.nowNs(), 1_000_000_000L);
            rows.add(Row.of(Tone.PLAIN, entry.internal(), entry.external(), remote + owner(remote), seconds + " s"));
        }
        return new Scene.Table(
                "Mapping table of " + home.name + "'s router",
                List.of("Private address", "Public address", "Admits packets from", "Expires in"),
                rows,
                "The table is empty, so the router admits nothing.");
    }

    /** Returns a note on whose address this is, as far as the peers know. */
    private String owner(String address) {
        for (Home home : homes()) {
            if (is(address, home.peer.candidate(Candidate.Type.SERVER_REFLEXIVE))) {
                return " (" + home.name + ")";
            }
            if (is(address, home.peer.candidate(Candidate.Type.RELAYED))) {
                return " (relay)";
            }
        }
        return address.equals(serverAddress().toString()) ? " (server)" : "";
    }

    private static boolean is(String address, Optional<Endpoint> candidate) {
        return candidate.filter(endpoint -> endpoint.toString().equals(address)).isPresent();
    }
}
