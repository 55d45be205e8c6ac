package dev.starling.testbed.demo;

import dev.starling.core.Bytes;
import dev.starling.overlay.epidemic.Item;
import dev.starling.overlay.epidemic.Publish;
import dev.starling.testbed.demo.Bridges.Position;
import dev.starling.testbed.demo.Bridges.Uplink;
import dev.starling.testbed.demo.DemoKind.Command;
import dev.starling.testbed.demo.HopNetwork.Arrival;
import dev.starling.testbed.demo.Scene.Tone;
import dev.starling.testbed.observe.Edge;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** A spanning tree that forms, breaks and is repaired, with STP or RSTP. */
final class TreeDemo implements Demo {
    static final List<Command> COMMANDS = List.of(
            new Command("start stp|rstp", "start r?stp", "Restarts all peers with this protocol and without a tree."),
            new Command("settle", "settle", "Waits until the tree has not changed for a minute."),
            new Command("broadcast PEER", "broadcast [0-9]{1,3}", "Sends a message from a peer along the tree."),
            new Command("crash PEER", "crash [0-9]{1,3}", "Stops a peer without notice."));

    /** Longer than any timer of either protocol. */
    private static final int STABLE_MS = 60_000;

    private final long seed;
    /** The peers that have the latest broadcast. */
    private final BitSet informed = new BitSet();

    private Bridges bridges;
    /** The time of the start or of the latest crash, from which the frames count their time. */
    private int disturbedMs;

    private long broadcasts;

    TreeDemo(long seed) {
        this.seed = seed;
        bridges = new Bridges(seed, /* rapid= */ false);
    }

    @Override
    public Frame frame(String text) {
        return new Frame(elapsedMs(), text, List.of(), scene());
    }

    @Override
    public Outcome execute(List<String> words) {
        informed.clear();
        return switch (words.getFirst()) {
            case "start" -> {
                bridges = new Bridges(seed, words.get(1).equals("rstp"));
                yield disturbance("All peers start with " + words.get(1).toUpperCase(Locale.ROOT) + ".");
            }
            case "crash" -> {
                bridges.network().crash(Integer.parseInt(words.get(1)));
                yield disturbance("Peer " + words.get(1) + " crashes. The times count from now.");
            }
            case "broadcast" -> broadcast(Integer.parseInt(words.get(1)));
            default -> settle();
        };
    }

    private Outcome disturbance(String text) {
        disturbedMs = bridges.network().nowMs();
        return new Outcome(text, Map.of(), List.of(frame(text)));
    }

    private int elapsedMs() {
        return bridges.network().nowMs() - disturbedMs;
    }

    private Outcome settle() {
        List<Frame> frames = new ArrayList<>();
        List<Position> before = bridges.positions();
        int changedMs = elapsedMs();
        int lastParentMs = 0;
        while (elapsedMs() - changedMs < STABLE_MS) {
            bridges.network().advance(HopNetwork.HOP_MS);
            List<Position> now = bridges.positions();
            if (!now.equals(before)) {
                frames.add(frame(describeChanges(before, now)));
                lastParentMs = parents(now).equals(parents(before)) ? lastParentMs : elapsedMs();
                before = now;
                changedMs = elapsedMs();
            }
        }
        String root = SmallMesh.names(before.stream().map(Position::root).toList());
        long treeLinks = before.stream()
                .filter(position -> position.uplink() == Uplink.FORWARDING)
                .count();
        String text = "The tree is stable. Root: " + root + ". Links: " + treeLinks + ".";
        Map<String, Object> fields = Map.of(
                "root",
                root,
                "treeLinks",
                treeLinks,
                "firstChangeSeconds",
                frames.isEmpty() ? 0 : Math.round(frames.getFirst().timeMs() / 1000),
                "lastParentSeconds",
                Math.round(lastParentMs / 1000.0),
                "lastChangeSeconds",
                frames.isEmpty() ? 0 : Math.round(frames.getLast().timeMs() / 1000));
        return new Outcome(text, fields, frames.isEmpty() ? List.of(frame(text)) : frames);
    }

    private static List<Integer> parents(List<Position> positions) {
        return positions.stream().map(Position::parent).toList();
    }

    /** Returns a sentence for each kind of change, with the peers that it concerns. */
    private static String describeChanges(List<Position> before, List<Position> now) {
        Map<String, List<Integer>> changes = new LinkedHashMap<>();
        for (int i = 0; i < now.size(); i++) {
            if (!now.get(i).equals(before.get(i))) {
                changes.computeIfAbsent(describeChange(before.get(i), now.get(i)), _ -> new ArrayList<>())
                        .add(now.get(i).peer());
            }
        }
        return changes.entrySet().stream()
                .map(change -> change.getKey() + SmallMesh.names(change.getValue()) + ".")
                .collect(Collectors.joining(" "));
    }

    private static String describeChange(Position before, Position now) {
        if (now.uplink() == Uplink.NONE) {
            return "The path to the root is lost at ";
        }
        if (now.parent() != before.parent()) {
            return "A new parent is chosen by ";
        }
        if (now.root() != before.root()) {
            return "Peer " + now.root() + " is accepted as the root by ";
        }
        return "The link to the parent " + (now.uplink() == Uplink.FORWARDING ? "starts" : "stops") + " forwarding at ";
    }

    private Outcome broadcast(int from) {
        bridges.network().command(from, new Publish(new Item(++broadcasts, Bytes.EMPTY)));
        informed.set(from);
        List<Frame> frames = new ArrayList<>(List.of(frame("Peer " + from + " broadcasts a message.")));
        int copies = 0;
        for (Frame hop = hop(); !hop.packets().isEmpty(); hop = hop()) {
            frames.add(hop);
            copies += hop.packets().size();
        }
        int reached = informed.cardinality() - 1;
        String missed = SmallMesh.names(bridges.positions().stream()
                .map(Position::peer)
                .filter(peer -> !informed.get(peer))
                .toList());
        return new Outcome(
                "Peers reached: " + reached + ". Copies: " + copies + ". The message missed " + missed + ".",
                Map.of("reached", reached, "copies", copies, "missed", missed),
                frames);
    }

    private Frame hop() {
        List<Frame.Packet> packets = new ArrayList<>();
        List<Integer> reached = new ArrayList<>();
        List<Integer> lost = new ArrayList<>();
        for (Arrival<?, ?> arrival : bridges.network().advance(HopNetwork.HOP_MS)) {
            if (Bridges.isCopy(arrival)) {
                boolean dropped = !Bridges.isDelivered(arrival);
                packets.add(arrival.packet("", dropped));
                (dropped ? lost : reached).add(arrival.to());
            }
        }
        reached.forEach(informed::set);
        String text = "The message reaches " + SmallMesh.names(reached) + "."
                + (lost.isEmpty() ? "" : " It is lost at " + SmallMesh.names(lost) + ".");
        return new Frame(elapsedMs(), text, packets, scene());
    }

    private Scene scene() {
        List<Scene.Node> nodes = new ArrayList<>();
        for (int peer = 0; peer < SmallMesh.PEERS; peer++) {
            nodes.add(Scene.Node.numbered(peer, "crashed", Tone.ABSENT));
        }
        Map<Edge, Scene.Link> links = new HashMap<>();
        List<Scene.Row> rows = new ArrayList<>();
        for (Position position : bridges.positions()) {
            int peer = position.peer();
            boolean isRoot = position.uplink() == Uplink.NONE;
            Tone tone = switch (position.uplink()) {
                case NONE -> Tone.PLAIN;
                case WAITING -> Tone.FOCUS;
                case FORWARDING -> Tone.SUCCESS;
                case BROKEN -> Tone.FAILURE;
            };
            nodes.set(
                    peer,
                    Scene.Node.numbered(peer, isRoot ? "root" : "", informed.get(peer) ? Tone.ACTIVE : Tone.PLAIN));
            rows.add(Scene.Row.of(
                    tone,
                    peer,
                    position.root(),
                    isRoot ? "none" : String.valueOf(position.parent()),
                    position.uplink().name().toLowerCase(Locale.ROOT)));
            if (!isRoot) {
                links.put(
                        SmallMesh.edge(peer, position.parent()),
                        new Scene.Link(HopNetwork.ids(peer, position.parent()), tone));
            }
        }
        Scene.Table table = new Scene.Table(
                "The tree",
                List.of("peer", "its root", "its parent", "link to the parent"),
                rows,
                "All peers have crashed.");
        return new Scene(nodes, SmallMesh.links(links), List.of(), List.of(table));
    }
}
