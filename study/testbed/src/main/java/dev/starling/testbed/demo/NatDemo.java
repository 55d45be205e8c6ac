package dev.starling.testbed.demo;

import dev.starling.core.Endpoint;
import dev.starling.internal.webrtc.ice.Candidate;
import dev.starling.internal.webrtc.ice.IceConfig;
import dev.starling.sim.NatKind;
import dev.starling.testbed.demo.DemoKind.Command;
import dev.starling.testbed.demo.NatNetwork.Home;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * NAT traversal with ICE (RFC 8445), one phase at a time, on the agent and the server that Starling's WebRTC uses.
 *
 * <p>It leaves out host candidates after its first step. An application runs all phases at once.
 */
final class NatDemo implements Demo {
    static final List<Command> COMMANDS = List.of(
            new Command("dial", "dial", "Alice sends checks to Bob's private address."),
            new Command("stun", "stun", "Both peers start again, and ask the server for their public addresses."),
            new Command("turn", "turn", "Like stun, and Bob also allocates a relayed address."),
            new Command("signal", "signal", "The peers exchange their addresses through the server."),
            new Command("punch [alice|bob]", "punch( alice| bob)?", "One peer or both send checks to those addresses."),
            new Command("send TEXT", "send .+", "Alice sends a message to Bob."),
            new Command("routers cone|symmetric", "routers (cone|symmetric)", "Restarts with routers of this type."));

    /** The time for which checks are sent before a step reports that they have failed. */
    private static final Duration CHECKS = Duration.ofSeconds(3);
    /** More than the longest exchange with the server. */
    private static final Duration EXCHANGE = Duration.ofSeconds(1);

    private final long seed;
    private NatNetwork network;

    NatDemo(long seed) {
        this.seed = seed;
        network = open(NatKind.PRCR);
    }

    private NatNetwork open(NatKind routers) {
        NatNetwork opened = new NatNetwork(seed, routers);
        opened.simulator.run(Duration.ZERO);
        return opened;
    }

    @Override
    public Frame frame(String text) {
        return network.frame(text, List.of());
    }

    @Override
    public Outcome execute(List<String> words) {
        List<String> arguments = words.subList(1, words.size());
        return switch (words.getFirst()) {
            case "dial" -> dial();
            case "stun" -> gather(/* relay= */ false);
            case "turn" -> gather(/* relay= */ true);
            case "signal" -> signal();
            case "punch" -> punch(arguments);
            case "send" -> send(String.join(" ", arguments));
            default -> routers(arguments.getFirst());
        };
    }

    private Outcome routers(String type) {
        network = open(type.equals("cone") ? NatKind.PRCR : NatKind.SYM);
        String text = "Both homes now have a " + type + " NAT with an empty table.";
        return new Outcome(text, Map.of(), List.of(frame(text)));
    }

    /** Closes both agents, and lets their last datagrams arrive. */
    private void stop() {
        network.homes().forEach(home -> home.node().command(new IcePeer.Stop()));
        network.simulator.run(EXCHANGE);
    }

    private static IceConfig config(List<Endpoint> stun, List<IceConfig.TurnServer> turn) {
        return new IceConfig(stun, turn, /* relayOnly= */ false, address -> true);
    }

    private Outcome dial() {
        stop();
        List<Frame> frames = network.record(packet -> true, () -> {
            network.homes().forEach(home -> home.node().command(new IcePeer.Gather(config(List.of(), List.of()))));
            network.alice.node().command(new IcePeer.Check(network.bob.peer().hostDescription()));
            network.simulator.runUntil(network.alice.peer()::isConnected, CHECKS);
        });
        Map<String, Object> fields = Map.of(
                "path", network.path(),
                "dropped", network.dropped(),
                "bobPrivate", network.bob.peer().local().toString());
        Outcome outcome = new Outcome(describePath(), fields, frames);
        stop();
        return outcome;
    }

    private Outcome gather(boolean relay) {
        stop();
        Endpoint server = network.serverAddress();
        IceConfig stun = config(List.of(server), List.of());
        IceConfig turn =
                config(List.of(), List.of(new IceConfig.TurnServer(server, RelayServer.USER, RelayServer.PASSWORD)));
        List<Frame> frames = network.record(packet -> true, () -> {
            gather(network.alice, stun);
            gather(network.bob, relay ? turn : stun);
        });
        String alice = address(network.alice, Candidate.Type.SERVER_REFLEXIVE);
        String bob = address(network.bob, Candidate.Type.SERVER_REFLEXIVE);
        String relayed = address(network.bob, Candidate.Type.RELAYED);
        boolean mapped = isMapped(network.alice, alice) && isMapped(network.bob, bob);
        return new Outcome(
                "Alice is seen at " + alice + " and Bob at " + bob + (relay ? ", with a relay at " + relayed : "")
                        + ".",
                Map.of("alicePublic", alice, "bobPublic", bob, "bobRelayed", relayed, "matchesTables", mapped),
                frames);
    }

    private void gather(Home home, IceConfig config) {
        home.node().command(new IcePeer.Gather(config));
        await(() -> home.peer().candidate(Candidate.Type.SERVER_REFLEXIVE).isPresent());
    }

    private void await(BooleanSupplier done) {
        network.simulator.runUntil(done, EXCHANGE);
    }

    private static String address(Home home, Candidate.Type type) {
        return home.peer().candidate(type).map(Endpoint::toString).orElse("none");
    }

    private static boolean isMapped(Home home, String address) {
        return home.node().natTable().stream()
                .anyMatch(entry -> entry.external().toString().equals(address));
    }

    private Outcome signal() {
        if (network.alice.peer().candidate(Candidate.Type.SERVER_REFLEXIVE).isEmpty()) {
            throw new IllegalArgumentException(
                    "the peers do not know their public addresses yet; run stun or turn first");
        }
        List<Frame> frames = network.record(packet -> true, () -> {
            network.homes().forEach(home -> home.node().command(new IcePeer.Signal(network.serverAddress())));
            network.simulator.run(EXCHANGE);
        });
        boolean exchanged = isSignalled();
        return new Outcome(
                exchanged ? "Each peer has the other's addresses." : "The addresses did not arrive.",
                Map.of("exchanged", exchanged),
                frames);
    }

    private boolean isSignalled() {
        return network.homes().stream().allMatch(home -> home.peer().signalled().isPresent());
    }

    private Outcome punch(List<String> names) {
        if (!isSignalled()) {
            throw new IllegalArgumentException(
                    "the peers do not have each other's addresses yet; run stun and signal first");
        }
        List<Frame> frames = new ArrayList<>(network.record(IcePacket::isBetweenPeers, () -> {
            for (Home home : network.homes()) {
                if ((names.isEmpty() || names.contains(home.id()))
                        && !home.peer().isChecking()) {
                    home.node()
                            .command(new IcePeer.Check(home.peer().signalled().orElseThrow()));
                }
            }
            network.simulator.runUntil(() -> !network.path().equals("none"), CHECKS);
        }));
        String text = describePath();
        Map<String, Object> fields = Map.of(
                "path", network.path(),
                "dropped", network.dropped(),
                "aliceEntry", entryTowards(network.alice, network.bob),
                "bobEntry", entryTowards(network.bob, network.alice));
        if (!network.path().equals("none")) {
            // The agents now agree on the pair that they will use, with further checks that look like the first ones.
            network.simulator.run(CHECKS);
        }
        frames.add(frame(text));
        return new Outcome(text, fields, frames);
    }

    /** Returns the public address that a router uses for packets to the other peer's signalled address. */
    private static String entryTowards(Home home, Home other) {
        String remote = address(other, Candidate.Type.SERVER_REFLEXIVE);
        return home.node().natTable().stream()
                .filter(entry -> remote.equals(entry.remoteAddress() + ":" + entry.remotePort()))
                .map(entry -> entry.external().toString())
                .findFirst()
                .orElse("none");
    }

    private String describePath() {
        return switch (network.path()) {
            case "direct" -> "Alice and Bob are connected directly.";
            case "relayed" -> "Alice and Bob are connected through the relay.";
            default -> "Alice and Bob are not connected: " + network.dropped() + " checks were dropped.";
        };
    }

    private Outcome send(String text) {
        if (network.path().equals("none")) {
            throw new IllegalArgumentException("the peers are not connected; run stun, signal and punch first");
        }
        double sentMs = network.simulator.nowNs() / 1e6;
        List<Frame> frames = network.record(packet -> packet.label().equals(IcePacket.MESSAGE), () -> {
            network.alice.node().command(new IcePeer.Send(text));
            network.simulator.run(EXCHANGE);
        });
        boolean delivered = network.bob.peer().takeText().equals(text);
        long delayMs = frames.isEmpty() ? 0 : Math.round(frames.getLast().timeMs() - sentMs);
        return new Outcome(
                delivered
                        ? "Bob received “" + text + "” after " + delayMs + " ms on the " + network.path() + " path."
                        : "Bob did not receive the message.",
                Map.of("delivered", delivered, "path", network.path(), network.path() + "Ms", delayMs),
                frames);
    }
}
