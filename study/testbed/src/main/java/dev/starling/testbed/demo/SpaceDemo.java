package dev.starling.testbed.demo;

import dev.starling.documents.OpenDocument;
import dev.starling.peer.Peer;
import dev.starling.sim.SimulatedWorld;
import dev.starling.spaces.Member;
import dev.starling.spaces.Role;
import dev.starling.spaces.Space;
import dev.starling.spaces.Spaces;
import dev.starling.testbed.demo.DemoKind.Command;
import dev.starling.testbed.demo.Scene.Shape;
import dev.starling.testbed.demo.Scene.Tone;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** A space whose four members share a list. Alice is its administrator. This class uses only the library's public API. */
final class SpaceDemo implements Demo {
    static final List<String> NAMES = List.of("Alice", "Bob", "Carol", "Dave");

    private static final String NAME = "(alice|bob|carol|dave)";

    static final List<Command> COMMANDS = List.of(
            new Command(
                    "write NAME WORD",
                    "write " + NAME + " \\S{1,12}",
                    "Adds a word of up to 12 letters. NAME is alice, bob, carol or dave, in lower case."),
            new Command(
                    "partition NAMES",
                    "partition( " + NAME + "){1,3}",
                    "Cuts these devices off from the others, such as carol dave."),
            new Command("heal", "heal", "Ends the partition."),
            new Command("remove NAME", "remove (bob|carol|dave)", "Lets Alice remove bob, carol or dave."),
            new Command(
                    "restore NAME",
                    "restore (bob|carol|dave)",
                    "Lets Alice accept the hidden changes of a removed member."));

    private static final int WORDS_MAX = 12;
    private static final Duration STEP = Duration.ofMillis(20);

    /** A command ends when no device has changed for this long. After a partition, the devices must first reconnect. */
    private static final Duration CALM = Duration.ofSeconds(3);

    private static final Duration CALM_AFTER_HEALING = Duration.ofSeconds(90);

    /** What one device knows. */
    private record View(List<String> members, List<String> words) {}

    private static final class Device {
        final String name;
        final Peer peer;
        final Space space;
        final OpenDocument list;
        View view = new View(List.of(), List.of());

        Device(String name, Peer peer, Space space) {
            this.name = name;
            this.peer = peer;
            this.space = space;
            list = space.document("list");
        }

        String id() {
            return name.toLowerCase(Locale.ROOT);
        }

        View look() {
            List<String> words = list.withLock(document -> document.array("words").toList().stream()
                    .map(String::valueOf)
                    .toList());
            return new View(space.members().stream().map(Member::name).toList(), words);
        }
    }

    private final SimulatedWorld world;
    private final Map<String, Device> devices = new LinkedHashMap<>();
    private final Set<Device> cutOff = new LinkedHashSet<>();
    private final List<Frame> frames = new ArrayList<>();
    private Duration origin = Duration.ZERO;
    private int written;

    SpaceDemo(SimulatedWorld world) {
        this.world = world;
        for (String name : NAMES) {
            Peer peer = world.peer(options -> {
                options.label(name).srp(false).listen("/ip4/0.0.0.0/tcp/4001");
                devices.values()
                        .forEach(other -> options.bootstrap(
                                other.peer.addresses().getFirst().toString()));
            });
            Space space = devices.isEmpty()
                    ? Spaces.on(peer).create("Shopping", name)
                    : Spaces.on(peer)
                            .join(
                                    device("alice")
                                            .space
                                            .invite(name, Role.WRITER)
                                            .link(),
                                    Duration.ofMinutes(1));
            Device device = new Device(name, peer, space);
            devices.put(device.id(), device);
        }
        settle(CALM);
        frames.clear();
        origin = world.elapsed();
    }

    private Device device(String id) {
        return Objects.requireNonNull(devices.get(id), id);
    }

    @Override
    public Outcome execute(List<String> words) {
        frames.clear();
        switch (words.getFirst()) {
            case "write" -> write(device(words.get(1)), words.get(2));
            case "partition" -> partition(words.subList(1, words.size()));
            case "remove" -> remove(device(words.get(1)));
            case "restore" -> restore(device(words.get(1)));
            default -> heal();
        }
        settle(words.getFirst().equals("heal") ? CALM_AFTER_HEALING : CALM);
        Map<String, Object> fields = new LinkedHashMap<>();
        devices.forEach((id, device) -> {
            fields.put(
                    id + "List",
                    String.join(", ", device.view.words.stream().sorted().toList()));
            fields.put(id + "Members", device.view.members.size());
        });
        List<Device> members = members();
        boolean agree = members.stream().map(device -> device.view).distinct().count() == 1;
        fields.put("agree", agree);
        String names = members.stream().map(device -> device.name).collect(Collectors.joining(", "));
        return new Outcome(
                "The members (" + names + ") " + (agree ? "agree." : "do not agree yet."), fields, List.copyOf(frames));
    }

    /** Returns the devices that Alice has not removed. */
    private List<Device> members() {
        return devices.values().stream()
                .filter(device -> device("alice").view.members.contains(device.name))
                .toList();
    }

    private void write(Device author, String word) {
        if (author.space.self().isEmpty()) {
            throw new IllegalArgumentException(author.name + "'s device knows of the removal, and refuses to write");
        }
        if (written == WORDS_MAX) {
            throw new IllegalArgumentException(
                    "this demonstration has room for " + WORDS_MAX + " words; restart it to write more");
        }
        written++;
        author.list.edit(document -> document.array("words").push(word));
        acted(author, author.name + " adds “" + word + "” to the list.");
    }

    private void partition(List<String> ids) {
        cutOff.clear();
        ids.forEach(id -> cutOff.add(device(id)));
        world.partition(List.of(cutOff.stream().map(device -> device.peer).toList()));
        frames.add(frame("The network splits in two. Each device keeps working with what it has."));
    }

    private void heal() {
        if (cutOff.isEmpty()) {
            throw new IllegalArgumentException("there is no partition; make one with \"partition carol dave\"");
        }
        cutOff.clear();
        world.heal();
        frames.add(frame("The partition ends, and the devices try to reconnect."));
    }

    private void remove(Device removed) {
        Device alice = device("alice");
        alice.space.remove(alice.space
                .memberOf(removed.peer.peerId())
                .orElseThrow(() -> new IllegalArgumentException(removed.name + " has already been removed")));
        acted(alice, "Alice removes " + removed.name + ", and replaces the space's key.");
    }

    private void restore(Device removed) {
        Device alice = device("alice");
        if (alice.space.memberOf(removed.peer.peerId()).isPresent()) {
            throw new IllegalArgumentException(removed.name + " is a member, and so has no hidden changes");
        }
        alice.space.restoreChanges(removed.peer.peerId());
        frames.add(frame("Alice accepts the hidden changes of " + removed.name + "."));
    }

    private void acted(Device actor, String text) {
        actor.view = actor.look();
        frames.add(frame(text));
    }

    /** Lets time pass until nothing changes any more, and makes a frame of each change. */
    private void settle(Duration calm) {
        Duration changed = world.elapsed();
        while (world.elapsed().minus(changed).compareTo(calm) < 0) {
            world.sleep(STEP);
            for (Device device : devices.values()) {
                View before = device.view;
                device.view = device.look();
                if (!device.view.equals(before)) {
                    frames.add(frame(describe(device, before)));
                    changed = world.elapsed();
                }
            }
        }
    }

    private static String describe(Device device, View before) {
        List<String> sentences = new ArrayList<>();
        missing(before.members, device.view.members)
                .forEach(name -> sentences.add(device.name + " learns of "
                        + (name.equals(device.name) ? "being removed." : "the removal of " + name + ".")));
        missing(before.words, device.view.words).forEach(word -> sentences.add(device.name + " hides “" + word + "”."));
        missing(device.view.words, before.words)
                .forEach(word -> sentences.add(device.name + " now has “" + word + "”."));
        return String.join(" ", sentences);
    }

    /** Returns the elements of one list that the other lacks. A word may occur several times. */
    private static List<String> missing(List<String> all, List<String> others) {
        List<String> rest = new ArrayList<>(all);
        others.forEach(rest::remove);
        return rest;
    }

    @Override
    public Frame frame(String text) {
        List<Scene.Node> nodes = new ArrayList<>();
        List<Scene.Link> links = new ArrayList<>();
        List<Scene.Row> rows = new ArrayList<>();
        for (Device device : devices.values()) {
            Tone tone = toneOf(device);
            nodes.add(new Scene.Node(
                    device.id(), device.name, device.id().equals("alice") ? "administrator" : "", Shape.PEER, tone));
            rows.add(Scene.Row.of(
                    tone, device.name, String.join(", ", device.view.members), String.join(", ", device.view.words)));
            for (Device other : devices.values()) {
                if (device.name.compareTo(other.name) < 0
                        && cutOff.contains(device) == cutOff.contains(other)
                        && device.space.connected().contains(other.peer.peerId())) {
                    links.add(new Scene.Link(List.of(device.id(), other.id()), Tone.PLAIN));
                }
            }
        }
        List<Scene.Group> groups = cutOff.isEmpty()
                ? List.of()
                : List.of(
                        side("one side of the partition", /* isCutOff= */ false),
                        side("the other side", /* isCutOff= */ true));
        Scene.Table table =
                new Scene.Table("What each device knows", List.of("Device", "Members", "Shared list"), rows, "");
        return new Frame(
                world.elapsed().minus(origin).toNanos() / 1e6,
                text,
                List.of(),
                new Scene(nodes, links, groups, List.of(table)));
    }

    private Scene.Group side(String label, boolean isCutOff) {
        return new Scene.Group(
                label,
                devices.values().stream()
                        .filter(device -> cutOff.contains(device) == isCutOff)
                        .map(Device::id)
                        .toList());
    }

    private Tone toneOf(Device device) {
        View ofAlice = device("alice").view;
        if (!ofAlice.members.contains(device.name)) {
            return device.view.members.contains(device.name) ? Tone.FAILURE : Tone.ABSENT;
        }
        return device.view.equals(ofAlice) ? Tone.SUCCESS : Tone.FOCUS;
    }

    @Override
    public List<Scene.Key> legend() {
        return List.of(
                new Scene.Key(Tone.SUCCESS, Shape.PEER, "knows what Alice knows"),
                new Scene.Key(Tone.FOCUS, Shape.PEER, "differs from Alice"),
                new Scene.Key(Tone.FAILURE, Shape.PEER, "removed, but does not know it"),
                new Scene.Key(Tone.ABSENT, Shape.PEER, "removed"));
    }
}
