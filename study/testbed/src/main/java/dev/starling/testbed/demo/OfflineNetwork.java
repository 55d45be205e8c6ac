package dev.starling.testbed.demo;

import dev.starling.config.SrpConfig;
import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.ClusterKeys;
import dev.starling.internal.simulator.SimNode;
import dev.starling.internal.simulator.Simulator;
import dev.starling.internal.srp.SrpCodec;
import dev.starling.internal.srp.SrpCommand;
import dev.starling.internal.srp.SrpEvent;
import dev.starling.internal.srp.SrpMachine;
import dev.starling.internal.srp.SrpPacket;
import dev.starling.internal.srp.SrpState;
import dev.starling.internal.srp.SrpType;
import dev.starling.sim.LinkModel;
import dev.starling.sim.NatKind;
import dev.starling.sim.Rule;
import dev.starling.testbed.demo.Scene.Row;
import dev.starling.testbed.demo.Scene.Shape;
import dev.starling.testbed.demo.Scene.Tone;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** SRP peers that come and go, and two bootstrap nodes that cache nothing. It turns the peers' events into frames. */
final class OfflineNetwork {
    private static final int BOOTSTRAP_NODES = 2;
    private static final int NEIGHBOURS = 3;
    private static final int CIPHERTEXT_BYTES_SHOWN = 6;

    /** A user's peer, with the state that survives a restart. */
    static final class Member {
        final String id;
        final String name;
        /** The texts that the peer has decrypted. */
        final List<String> inbox = new ArrayList<>();
        /** The node that supplied the latest packet. */
        String supplier = "";

        private final Identity identity;
        private final ClusterKeys group;
        private final Map<Bytes, SrpPacket> cache = new LinkedHashMap<>();
        private final Map<Bytes, String> plaintexts = new HashMap<>();
        private final Set<Bytes> neighbours = new HashSet<>();
        private @Nullable SimNode<SrpCommand, SrpEvent> node;
        private @Nullable SrpMachine machine;
        private boolean everOnline;

        private Member(String id, String name, Identity identity, ClusterKeys group) {
            this.id = id;
            this.name = name;
            this.identity = identity;
            this.group = group;
        }

        boolean isOnline() {
            return node != null;
        }

        private boolean isLinkedTo(Member other) {
            return isOnline() && other.isOnline() && neighbours.contains(other.identity.srpId());
        }
    }

    private final Simulator simulator;
    private final RandomGenerator random;
    private final Map<String, Member> members = new LinkedHashMap<>();
    private final List<Endpoint> bootstrap = new ArrayList<>();
    /** The id of the node at each main endpoint. */
    private final Map<Endpoint, String> ids = new HashMap<>();
    /** The pairs of nodes between which a SYNC has passed since the latest peer started. */
    private final Set<List<String>> synced = new HashSet<>();

    private final List<Bytes> messages = new ArrayList<>();
    private final List<Frame> frames = new ArrayList<>();
    /** The text of the publication that is about to be stored. */
    private @Nullable String draft;
    /** Whether packets are spreading by multicast, as opposed to being pushed after a comparison of caches. */
    private boolean publishing;

    private long originNs;

    OfflineNetwork(long seed) {
        simulator = new Simulator(seed, LinkModel.DEFAULT);
        random = simulator.random("identities", 0);
        SrpConfig normal = SrpConfig.DEFAULT;
        SrpConfig withoutCache =
                normal.repair(normal.repair().none()).limits(normal.limits().cacheBytes(1));
        for (int i = 1; i <= BOOTSTRAP_NODES; i++) {
            SrpMachine.Setup setup =
                    new SrpMachine.Setup(Identity.generate(random), SrpPacket.UNSET, /* indexed= */ true);
            SimNode<SrpCommand, SrpEvent> node =
                    open("bootstrap-" + i, new SrpMachine(setup, withoutCache), event -> {});
            bootstrap.forEach(other -> node.command(new SrpCommand.AddBootstrap(other)));
            bootstrap.add(Objects.requireNonNull(node.local(SrpMachine.MAIN)));
        }
        simulator.add(this::noteSync);
    }

    private SimNode<SrpCommand, SrpEvent> open(String id, SrpMachine machine, Consumer<SrpEvent> events) {
        SimNode<SrpCommand, SrpEvent> node = simulator.add(machine, NatKind.OPEN, events);
        node.open(SrpMachine.MAIN, 0);
        node.open(SrpMachine.PROBE, 0);
        ids.put(Objects.requireNonNull(node.local(SrpMachine.MAIN)), id);
        return node;
    }

    private Rule.Verdict noteSync(Rule.Packet passing) {
        String from = ids.get(passing.from());
        String to = ids.get(passing.to());
        if (from != null
                && to != null
                && SrpCodec.decode(passing.data()) instanceof SrpCodec.Decoded.Ok ok
                && ok.packet().type() == SrpType.SYNC) {
            synced.add(List.of(from, to));
        }
        return Rule.Verdict.PASS;
    }

    // ---- actions

    /** Adds a peer that is offline. */
    void declare(String id, String name, ClusterKeys group) {
        members.put(id, new Member(id, name, Identity.generate(random), group));
    }

    Member member(String id) {
        return Objects.requireNonNull(members.get(id), id);
    }

    /** Starts a peer with the cache that it had when it stopped. */
    void start(Member member) {
        SrpConfig normal = SrpConfig.DEFAULT;
        SrpMachine machine = new SrpMachine(
                new SrpMachine.Setup(member.identity, SrpPacket.UNSET, /* indexed= */ false),
                normal.limits(normal.limits().degree(NEIGHBOURS, normal.limits().degreeMax())));
        SimNode<SrpCommand, SrpEvent> node = open(member.id, machine, event -> onEvent(member, event));
        member.machine = machine;
        member.node = node;
        member.everOnline = true;
        publishing = false;
        synced.clear();
        node.command(new SrpCommand.Restore(new SrpState(List.of(), List.copyOf(member.cache.values()), 0)));
        bootstrap.forEach(endpoint -> node.command(new SrpCommand.AddBootstrap(endpoint)));
        node.command(new SrpCommand.Join(member.group));
    }

    void stop(Member member) {
        SimNode<SrpCommand, SrpEvent> node = Objects.requireNonNull(member.node);
        ids.remove(node.local(SrpMachine.MAIN));
        node.command(new SrpCommand.Stop());
        node.kill();
        member.node = null;
        member.machine = null;
        member.neighbours.clear();
    }

    void publish(Member author, Bytes text, Duration lifetime) {
        publishing = true;
        draft = text.text();
        Objects.requireNonNull(author.node)
                .command(new SrpCommand.Publish(
                        messages.size(),
                        author.group,
                        "message",
                        text,
                        null,
                        lifetime.toMillis(),
                        /* confirm= */ false));
    }

    void run(Duration duration) {
        simulator.run(duration);
    }

    /** Makes the present the origin of the frames' times, and discards the frames so far. */
    void resetClock() {
        originNs = simulator.nowNs();
        frames.clear();
    }

    // ---- events

    private void onEvent(Member member, SrpEvent event) {
        switch (event) {
            case SrpEvent.Connected connected -> member.neighbours.add(connected.peerId());
            case SrpEvent.Disconnected gone -> member.neighbours.remove(gone.peerId());
            case SrpEvent.Stored stored -> onStored(member, stored.packet(), stored.from());
            // The lesson's clocks do not jump.
            case SrpEvent.Renewed renewed -> {}
            case SrpEvent.Withheld withheld -> {}
            case SrpEvent.Removed removed -> {
                if (member.cache.keySet().removeAll(Set.copyOf(removed.packetIds()))) {
                    note(
                            member.name
                                    + " deletes a message. Each peer does so at a random time in the last quarter of the lifetime.");
                }
            }
            case SrpEvent.Delivered message -> {
                if (member.plaintexts.putIfAbsent(
                                message.packetId(), message.message().text())
                        == null) {
                    member.inbox.add(message.message().text());
                    note(member.name + " has the group's key, and decrypts “" + member.inbox.getLast() + "”.");
                }
            }
            case SrpEvent.Failed failed -> note(member.name + " cannot publish: " + failed.reason());
            case SrpEvent.Ready _,
                    SrpEvent.Joined _,
                    SrpEvent.Streamed _,
                    SrpEvent.Asked _,
                    SrpEvent.Answered _,
                    SrpEvent.Published _,
                    SrpEvent.Holders _,
                    SrpEvent.Sent _ -> {}
        }
    }

    private void onStored(Member member, SrpPacket packet, @Nullable Endpoint from) {
        SrpPacket persistent = Objects.requireNonNull(member.machine).forStore(packet);
        if (from == null) {
            String text = draft;
            draft = null;
            if (text != null) {
                messages.add(packet.packetId());
                member.plaintexts.put(packet.packetId(), text);
                member.cache.put(packet.packetId(), persistent);
                note(member.name + " encrypts “" + text + "” with the group's key and sends it to her neighbours.");
            }
            return;
        }
        String sender = ids.getOrDefault(from, member.id);
        member.supplier = members.containsKey(sender) ? member(sender).name : "a bootstrap node";
        List<Frame.Packet> syncs = Stream.of(List.of(sender, member.id), List.of(member.id, sender))
                .filter(synced::contains)
                .map(path -> new Frame.Packet(path, "SYNC", /* dropped= */ false))
                .toList();
        if (!publishing && !syncs.isEmpty()) {
            add(member.name + " and " + member.supplier + " compare summaries of their caches.", syncs);
        }
        member.cache.put(packet.packetId(), persistent);
        add(
                member.name + " receives the encrypted message from " + member.supplier + " and stores it.",
                List.of(new Frame.Packet(List.of(sender, member.id), "message", /* dropped= */ false)));
    }

    // ---- results

    int messageCount() {
        return messages.size();
    }

    /** Returns the number of online peers, other than the author, that hold the latest message. */
    int holdersOfLatest() {
        return (int) members.values().stream()
                .filter(member -> member.isOnline() && !member.id.equals("alice") && holdsLatest(member))
                .count();
    }

    private boolean holdsLatest(Member member) {
        return !messages.isEmpty() && member.cache.containsKey(messages.getLast());
    }

    /** Returns the number of messages that peers outside the group have decrypted. */
    int decryptedByOthers() {
        return members.values().stream()
                .filter(member -> !isInGroup(member))
                .mapToInt(member -> member.inbox.size())
                .sum();
    }

    private boolean isInGroup(Member member) {
        return member.group.equals(member("alice").group);
    }

    void note(String text) {
        add(text, List.of());
    }

    private void add(String text, List<Frame.Packet> packets) {
        frames.add(new Frame((simulator.nowNs() - originNs) / 1e6, text, packets, scene()));
    }

    Frame frame(String text) {
        return new Frame((simulator.nowNs() - originNs) / 1e6, text, List.of(), scene());
    }

    List<Frame> takeFrames() {
        List<Frame> taken = List.copyOf(frames);
        frames.clear();
        return taken;
    }

    static String describe(Duration time) {
        return time.toSeconds() < 120 ? time.toSeconds() + " seconds" : time.toMinutes() + " minutes";
    }

    // ---- the scene

    private Scene scene() {
        List<Scene.Node> nodes = new ArrayList<>();
        List<Scene.Link> links = new ArrayList<>();
        List<Row> rows = new ArrayList<>();
        for (Member member :
                members.values().stream().filter(each -> each.everOnline).toList()) {
            Tone tone = tone(member);
            String state = member.isOnline() ? "online" : "offline";
            nodes.add(new Scene.Node(member.id, member.name, member.isOnline() ? "" : state, Shape.PEER, tone));
            rows.add(Row.of(tone, member.name, isInGroup(member) ? "yes" : "no", state, cacheText(member)));
            members.values().stream()
                    .filter(other -> member.id.compareTo(other.id) < 0 && member.isLinkedTo(other))
                    .forEach(other -> links.add(new Scene.Link(List.of(member.id, other.id), Tone.PLAIN)));
        }
        for (int i = 1; i <= BOOTSTRAP_NODES; i++) {
            nodes.add(new Scene.Node("bootstrap-" + i, "", "", Shape.SERVER, Tone.PLAIN));
        }
        List<String> columns = List.of("Peer", "Group key", "State", "Cache, as this peer can read it");
        return new Scene(nodes, links, List.of(), List.of(new Scene.Table("Caches", columns, rows, "")));
    }

    private Tone tone(Member member) {
        if (!member.isOnline()) {
            return Tone.ABSENT;
        }
        if (!holdsLatest(member)) {
            return Tone.PLAIN;
        }
        return member.plaintexts.containsKey(messages.getLast()) ? Tone.SUCCESS : Tone.ACTIVE;
    }

    private static String cacheText(Member member) {
        if (member.cache.isEmpty()) {
            return "empty";
        }
        return member.cache.values().stream()
                .map(packet -> {
                    String text = member.plaintexts.get(packet.packetId());
                    byte[] body = packet.message().toArray();
                    return text != null
                            ? "“" + text + "”"
                            : "…"
                                    + Bytes.of(body, body.length - CIPHERTEXT_BYTES_SHOWN, CIPHERTEXT_BYTES_SHOWN)
                                            .hex();
                })
                .collect(Collectors.joining(", "));
    }
}
