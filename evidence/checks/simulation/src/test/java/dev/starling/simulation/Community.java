package dev.starling.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.documents.Documents;
import dev.starling.documents.OpenDocument;
import dev.starling.internal.host.spi.LogRedirection;
import dev.starling.net.StateFolder;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerGroup;
import dev.starling.peer.PublishOptions;
import dev.starling.seed.Seed;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedHost;
import dev.starling.sim.SimulatedWorld;
import dev.starling.topics.Gossip;
import dev.starling.topics.Topic;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Members with default options and state folders, who share topics, documents and groups. */
final class Community {
    /** With the default lifetime of group messages, caches would grow for half a day, which would hide a leak. */
    static final Duration MESSAGE_LIFETIME = ofMinutes(15);

    private static final List<NatKind> NATS = List.of(
            NatKind.PRC,
            NatKind.SYM,
            NatKind.OPEN,
            NatKind.FULL,
            NatKind.PRCR,
            NatKind.CGNEIM,
            NatKind.ARC,
            NatKind.PRC_PRC);

    enum Kind {
        TOPIC,
        DOCUMENT,
        GROUP
    }

    /** A topic, a document or a group. */
    static final class Space {
        final Kind kind;
        final String name;
        final List<Member> members = new ArrayList<>();
        /** All entries of a document, and the messages of a topic or a group that every current member must get. */
        final List<Write> writes = new ArrayList<>();

        Space(Kind kind, int number) {
            this.kind = kind;
            name = kind + " " + number;
        }
    }

    record Write(String text, Member author) {}

    /** One machine. */
    final class Member {
        final String name;
        final SimulatedHost host;
        final Map<Space, Consumer<String>> writers = new LinkedHashMap<>();
        final Map<Space, OpenDocument> documents = new LinkedHashMap<>();
        final Set<String> received = new HashSet<>();
        final List<String> log = new ArrayList<>();
        Peer peer;

        Member(String name, SimulatedHost host) {
            this.name = name;
            this.host = host;
        }

        private void start(List<Space> joined) {
            StateFolder folder = StateFolder.open(host.folder());
            peer = world.peer(folder.identity(), options -> {
                options.store(folder.store()).protocol(new LogRedirection((level, line) -> record(line)));
                seeds.forEach(seed -> options.bootstrap(seed.address()));
            });
            joined.forEach(space -> writers.put(space, join(space)));
        }

        /** Keeps the latest lines, so that the test's own heap stays level. */
        private void record(String line) {
            log.add(world.elapsed().toSeconds() + " s: " + line);
            log.subList(0, Math.max(0, log.size() - 5)).clear();
        }

        private Consumer<String> join(Space space) {
            return switch (space.kind) {
                case TOPIC -> {
                    Topic topic = Gossip.on(peer).topic(space.name);
                    topic.subscribe(message -> received.add(message.text()));
                    yield topic::publish;
                }
                case DOCUMENT -> {
                    OpenDocument document = Documents.on(peer).open(space.name, "secret");
                    documents.put(space, document);
                    yield text -> document.edit(open -> open.map("entries").set(name, text));
                }
                case GROUP -> {
                    PeerGroup group = peer.joinGroup(space.name, "secret");
                    group.subscribe(message -> received.add(message.text()));
                    yield text -> group.publish(PublishOptions.DEFAULT.ttl(MESSAGE_LIFETIME), text.getBytes(UTF_8));
                }
            };
        }

        private boolean has(Space space, Write write) {
            return space.kind == Kind.DOCUMENT
                    ? documents
                            .get(space)
                            .withLock(open -> String.valueOf(open.map("entries").get(write.author.name)))
                            .contains(write.text)
                    : equals(write.author) || received.contains(write.text);
        }

        private List<Path> files() throws IOException {
            try (Stream<Path> files = Files.walk(host.folder())) {
                return files.filter(Files::isRegularFile).toList();
            }
        }

        long stateBytes() {
            try {
                long bytes = 0;
                for (Path file : files()) {
                    bytes += Files.size(file);
                }
                return bytes;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /** The simulated disk is in the heap. */
        private void eraseDisk() {
            try {
                for (Path file : files()) {
                    Files.delete(file);
                    try (FileChannel folder = FileChannel.open(file.getParent())) {
                        folder.force(/* metaData= */ true);
                    }
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public String toString() {
            return name;
        }
    }

    final SimulatedWorld world;
    final List<Seed> seeds;
    final List<Space> spaces = new ArrayList<>();
    /** The members, with those of each office next to each other. */
    final List<Member> members = new ArrayList<>();

    private int opened;
    private int written;

    /** Starts two seeds and the members. The first third of those work in two offices. */
    Community(SimulatedWorld world, int size, int spacesOfEachKind) {
        this.world = world;
        seeds = List.of(Seed.start(world), Seed.start(world));
        List<List<Space>> interests = new ArrayList<>();
        Stream.generate(ArrayList<Space>::new).limit(size).forEach(interests::add);
        for (Kind kind : Kind.values()) {
            for (int number = 0; number < spacesOfEachKind; number++) {
                Space space = new Space(kind, number);
                spaces.add(space);
                // One space of each kind has all members, and every tenth more than a mesh holds.
                int count = number == 0 ? size : Math.min(size, number % 10 == 1 ? 14 : 2 + number % 4);
                shuffled(interests).subList(0, count).forEach(joined -> joined.add(space));
            }
        }
        int office = size / 6;
        for (int i = 0; i < size; i++) {
            if (i >= 2 * office) {
                world.nextNat(NATS.get(i % NATS.size()));
            } else if (i % office == 0) {
                world.nextNat(i == 0 ? NatKind.PRC : NatKind.SYM);
            } else {
                world.nextInSameLan(members.getLast().peer);
            }
            members.add(open(interests.get(i)));
        }
    }

    <T> List<T> shuffled(List<T> all) {
        List<T> copy = new ArrayList<>(all);
        Collections.shuffle(copy, world.random());
        return copy;
    }

    private Member open(List<Space> joined) {
        Member member = new Member("member " + opened, world.newHost("member " + opened));
        opened++;
        member.host.spawn("application", () -> {
            member.start(joined);
            world.awaitClose();
        });
        assertThat(world.runUntil(() -> member.writers.size() == joined.size(), ofMinutes(1)))
                .isTrue();
        joined.forEach(space -> space.members.add(member));
        world.run(ofSeconds(1));
        return member;
    }

    /** Replaces a member outside the offices by a newcomer with the same interests. */
    void replaceOneMember(boolean gracefully) {
        int index = world.random().nextInt(members.size() / 3, members.size());
        Member leaving = members.get(index);
        if (gracefully) {
            world.leave(leaving.peer);
        }
        leaving.host.crash();
        List<Space> joined = List.copyOf(leaving.writers.keySet());
        joined.forEach(space -> space.members.remove(leaving));
        // The newcomer must get the entries, but the test must not keep the departed peer in memory.
        leaving.writers.clear();
        leaving.documents.clear();
        leaving.peer = null;
        leaving.eraseDisk();
        world.nextNat(NATS.get(opened % NATS.size()));
        members.set(index, open(joined));
    }

    /** Lets a random member of each space of the given kinds write. */
    void write(Kind... kinds) {
        for (Space space : spaces) {
            if (List.of(kinds).contains(space.kind)) {
                Member author = shuffled(space.members).getFirst();
                Write write = new Write("text " + written++ + ".", author);
                if (space.kind == Kind.DOCUMENT) {
                    // The entry replaces its author's earlier one.
                    space.writes.removeIf(earlier -> earlier.author.equals(author));
                }
                space.writes.add(write);
                Objects.requireNonNull(author.writers.get(space)).accept(write.text);
            }
        }
    }

    /** Requires that each member has all that was written, and then forgets the messages. */
    void assertAllArrived(String when) {
        List<String> missing = new ArrayList<>();
        for (Space space : spaces) {
            for (Write write : space.writes) {
                List<Member> lacking = space.members.stream()
                        .filter(member -> !member.has(space, write))
                        .toList();
                if (!lacking.isEmpty()) {
                    missing.add("%s of %s in %s with %d members is missing at %s; the first has logged %s"
                            .formatted(
                                    write.text,
                                    write.author,
                                    space.name,
                                    space.members.size(),
                                    lacking,
                                    lacking.getFirst().log));
                }
            }
            if (space.kind != Kind.DOCUMENT) {
                space.writes.clear();
            }
        }
        assertThat(missing).as("%s, at %s", when, world.elapsed()).isEmpty();
        members.forEach(member -> member.received.clear());
    }
}
