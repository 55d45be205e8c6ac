package dev.starling.testbed.demo;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.ClusterKeys;
import dev.starling.internal.core.text.Times;
import dev.starling.testbed.demo.DemoKind.Command;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Store-and-forward delivery in the Stream Relay Protocol: Alice and Bob share a group, and the other peers do not. */
final class OfflineDemo implements Demo {
    static final List<String> FIRST_PEERS = List.of("alice", "bob", "1", "2", "3", "4", "5", "6");

    private static final String PEERS = "(alice|bob|[0-9]{1,2}(-[0-9]{1,2})?)";
    private static final String TIME = "[0-9]{1,4}[smh]";

    static final List<Command> COMMANDS = List.of(
            new Command(
                    "join PEERS", "join " + PEERS, "Starts alice, bob, or some of the peers 1 to 10, such as 7-10."),
            new Command("leave PEERS", "leave " + PEERS, "Stops these peers. They keep their caches on disk."),
            new Command(
                    "publish LIFETIME TEXT",
                    "publish " + TIME + " .+",
                    "Alice publishes a message with a lifetime such as 5m or 2h."),
            new Command("wait TIME", "wait " + TIME, "Lets up to an hour pass."));

    private static final int NUMBERED_PEERS = 10;
    private static final int MESSAGES_MAX = 5;
    private static final Duration WAIT_MAX = Duration.ofHours(1);
    private static final Duration LIFETIME_MAX = Duration.ofDays(7);
    /** The time that a peer gets to find neighbours and compare caches. */
    private static final Duration SETTLING = Duration.ofSeconds(15);

    private final OfflineNetwork network;

    OfflineDemo(long seed) {
        network = new OfflineNetwork(seed);
        ClusterKeys group = ClusterKeys.reference("lesson", "the secret of Alice and Bob");
        ClusterKeys others = ClusterKeys.reference("lesson", "another secret");
        network.declare("alice", "Alice", group);
        network.declare("bob", "Bob", group);
        IntStream.rangeClosed(1, NUMBERED_PEERS).forEach(i -> network.declare(String.valueOf(i), "Peer " + i, others));
        FIRST_PEERS.forEach(id -> network.start(network.member(id)));
        network.run(SETTLING);
        network.resetClock();
    }

    @Override
    public Frame frame(String text) {
        return network.frame(text);
    }

    @Override
    public Outcome execute(List<String> words) {
        String argument = words.get(1);
        int readBefore = network.member("bob").inbox.size();
        switch (words.getFirst()) {
            case "join" -> join(members(argument, /* online= */ false));
            case "leave" -> leave(members(argument, /* online= */ true));
            case "publish" -> publish(Times.parse(argument), String.join(" ", words.subList(2, words.size())));
            default -> pass(Times.parse(argument));
        }
        List<String> inbox = network.member("bob").inbox;
        int holders = network.holdersOfLatest();
        return new Outcome(
                "Online peers that hold the latest message: " + holders + ". Messages that Bob has read: "
                        + inbox.size() + ".",
                Map.of(
                        "holders",
                        holders,
                        "othersDecrypted",
                        network.decryptedByOthers(),
                        "aliceOnline",
                        network.member("alice").isOnline(),
                        "bobRead",
                        inbox.size(),
                        "bobNew",
                        inbox.size() - readBefore,
                        "bobText",
                        inbox.isEmpty() ? "" : inbox.getLast(),
                        "bobSupplier",
                        network.member("bob").supplier),
                network.takeFrames());
    }

    /** Resolves a name or a range, all of whose peers must be in the given state. */
    private List<OfflineNetwork.Member> members(String names, boolean online) {
        List<OfflineNetwork.Member> members = new ArrayList<>();
        if (Character.isDigit(names.charAt(0))) {
            String[] ends = names.split("-", -1);
            int first = Integer.parseInt(ends[0]);
            int last = Integer.parseInt(ends[ends.length - 1]);
            if (first < 1 || last > NUMBERED_PEERS || first > last) {
                throw new IllegalArgumentException("the peers are numbered from 1 to " + NUMBERED_PEERS + ", so "
                        + names + " is invalid; give a number, or a range such as 7-10");
            }
            IntStream.rangeClosed(first, last).forEach(i -> members.add(network.member(String.valueOf(i))));
        } else {
            members.add(network.member(names));
        }
        for (OfflineNetwork.Member member : members) {
            if (member.isOnline() != online) {
                throw new IllegalArgumentException(member.name + " is already " + (online ? "offline" : "online"));
            }
        }
        return members;
    }

    private void join(List<OfflineNetwork.Member> members) {
        for (OfflineNetwork.Member member : members) {
            network.start(member);
            network.note(member.name + " comes online and contacts the bootstrap nodes.");
            network.run(SETTLING);
        }
        network.note(OfflineNetwork.describe(SETTLING)
                + " have passed, which is enough to find neighbours and compare caches.");
    }

    private void leave(List<OfflineNetwork.Member> members) {
        for (OfflineNetwork.Member member : members) {
            network.stop(member);
            network.note(member.name + " goes offline.");
            network.run(Duration.ofSeconds(1));
        }
    }

    private void publish(Duration lifetime, String text) {
        OfflineNetwork.Member alice = network.member("alice");
        if (!alice.isOnline()) {
            throw new IllegalArgumentException("Alice is offline; run \"join alice\" first");
        }
        if (lifetime.isZero() || lifetime.compareTo(LIFETIME_MAX) > 0) {
            throw new IllegalArgumentException(
                    "a lifetime must be from 1s to " + LIFETIME_MAX.toHours() + "h, not " + lifetime.toSeconds() + "s");
        }
        if (network.messageCount() >= MESSAGES_MAX) {
            throw new IllegalArgumentException(
                    "this demonstration has room for " + MESSAGES_MAX + " messages; restart it to publish more");
        }
        network.publish(alice, Bytes.utf8(text), lifetime);
        network.run(Duration.ofSeconds(5));
    }

    private void pass(Duration time) {
        if (time.compareTo(WAIT_MAX) > 0) {
            throw new IllegalArgumentException("one command can wait for at most 1h, not " + time.toMinutes() + "m");
        }
        network.run(time);
        network.note(OfflineNetwork.describe(time) + " have passed.");
    }
}
