package dev.starling.simulation;

import static dev.starling.simulation.Waves.TIMEOUT;
import static dev.starling.simulation.Waves.assertReached;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.starling.compute.Limits;
import dev.starling.compute.Outcome;
import dev.starling.config.MailboxLimits;
import dev.starling.config.ServicePolicy;
import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.documents.Documents;
import dev.starling.documents.OpenDocument;
import dev.starling.encoding.Cid;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.http.HttpLimits;
import dev.starling.http.PeerHttpClient;
import dev.starling.http.PeerHttpRequest;
import dev.starling.http.PeerHttpResponse;
import dev.starling.http.PeerHttpServer;
import dev.starling.internal.torrent.client.TorrentMaker;
import dev.starling.internal.torrent.metainfo.Metainfo;
import dev.starling.internal.transfer.disk.LocalContents;
import dev.starling.ipfs.BlockStore;
import dev.starling.ipfs.ImportProfile;
import dev.starling.ipfs.Ipfs;
import dev.starling.ipfs.IpfsOptions;
import dev.starling.ipfs.IpfsPath;
import dev.starling.net.torrent.TorrentDownload;
import dev.starling.node.chat.ChatMessage;
import dev.starling.node.chat.ChatService;
import dev.starling.node.chat.ChatStatus;
import dev.starling.node.chat.PrivateChat;
import dev.starling.node.contact.ContactLink;
import dev.starling.node.host.ProfileHost;
import dev.starling.node.inbox.Inbox;
import dev.starling.node.profile.Contacts;
import dev.starling.peer.Peer;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.peer.Subscription;
import dev.starling.peer.World;
import dev.starling.programs.jobs.Job;
import dev.starling.programs.jobs.JobAccess;
import dev.starling.programs.jobs.JobOptions;
import dev.starling.programs.jobs.JobUnits;
import dev.starling.programs.jobs.Jobs;
import dev.starling.programs.jobs.Programs;
import dev.starling.programs.jobs.SettledUnit;
import dev.starling.programs.jobs.Volunteer;
import dev.starling.programs.jobs.VolunteerOptions;
import dev.starling.reach.Ticket;
import dev.starling.rpc.RpcCodec;
import dev.starling.rpc.RpcException;
import dev.starling.rpc.RpcMethod;
import dev.starling.seed.Seed;
import dev.starling.sim.SimulatedHost;
import dev.starling.sim.SimulatedWorld;
import dev.starling.spaces.Role;
import dev.starling.spaces.Space;
import dev.starling.spaces.Spaces;
import dev.starling.transfer.DownloadFolder;
import dev.starling.transfer.IncomingTransfer;
import dev.starling.transfer.Listing;
import dev.starling.transfer.OutgoingTransfer;
import dev.starling.transfer.StreamTransfer;
import dev.starling.transfer.Transfers;
import java.io.ByteArrayInputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the features at ten times their limits. */
@Tag("large")
class FeatureWavesTest {
    private final Waves waves = new Waves();
    private final SimulatedWorld world = waves.world;

    @AfterEach
    void close() {
        Baseline.close(world);
    }

    private Path folderOf(Peer peer, String name) {
        return world.host(peer).folder().resolve(name);
    }

    private byte[] random(int bytes) {
        byte[] data = new byte[bytes];
        world.random().nextBytes(data);
        return data;
    }

    @Test
    void an_rpc_server_regains_its_calls() throws Exception {
        RpcMethod<String, String> method = RpcMethod.of("/task/1", RpcCodec.text(), RpcCodec.text());
        Peer server = waves.peer();
        Peer client = waves.peer();
        Peer denied = waves.peer();
        method.callsMax(4).requestBytesMax(100_000).serve(server, client.peerId()::equals, (request, call) -> {
            world.sleep(ofSeconds(1));
            if (request.isEmpty()) {
                throw new RpcException("empty", "the request is empty");
            }
            return request;
        });
        Multiaddr address = server.addresses().getFirst();
        List<String> requests = List.of("", "x".repeat(80_000), "x".repeat(120_000));
        RpcMethod<byte[], byte[]> untyped = RpcMethod.of("/task/1", RpcCodec.bytes(), RpcCodec.bytes());
        byte[] undecodable = Scenario.bytes(80_000, "not UTF-8");
        waves.run(wave -> {
            Pending<String> cancelled = method.callAsync(client, address, requests.get(1), TIMEOUT);
            world.at(world.elapsed().plusMillis(100L * wave), cancelled::cancel);
            waves.atOnce(
                    7,
                    i -> method.call(
                            i == 6 ? denied : client,
                            address,
                            requests.get(i % 3),
                            i % 2 == wave % 2 ? TIMEOUT : ofMillis(500)));
            world.run(TIMEOUT);
            assertThat(waves.atOnce(1, _ -> untyped.call(client, address, undecodable, TIMEOUT)))
                    .isZero();
            assertThat(waves.atOnce(5, i -> method.call(client, address, "small", TIMEOUT)))
                    .isEqualTo(4);
        });
        assertReached(server, "rpc-calls");
    }

    @Test
    void an_http_server_releases_refused_and_abandoned_requests() throws Exception {
        Peer server = waves.peer();
        Peer client = waves.peer();
        PeerHttpServer.start(server, caller -> true, HttpLimits.DEFAULT.bodyBytesMax(50_000))
                .route("/echo", exchange -> {
                    byte[] body = exchange.body().readAllBytes();
                    world.sleep(ofSeconds(1));
                    exchange.respondStreaming(200, -1).write(body);
                });
        client.connect(server.addresses(), TIMEOUT);
        waves.run(wave -> waves.atOnce(6, i -> {
            byte[] body = new byte[i == 1 || i == 2 ? 60_000 : 40_000];
            try (PeerHttpResponse response = PeerHttpClient.on(client)
                    .send(PeerHttpRequest.to(server.peerId(), i == 3 ? "/missing" : "/echo")
                            .method("POST")
                            .body(i == 1 ? -1 : body.length, out -> out.write(body))
                            .timeout(i == 4 ? ofMillis(500) : TIMEOUT))) {
                if (i == 0) {
                    assertThat(response.bytes()).isEqualTo(body);
                }
            }
        }));
        assertReached(server, "http-request-size");
    }

    @Test
    void documents_release_their_exchanges_whenever_they_are_closed() throws Exception {
        Peer ann = waves.peer();
        Peer ben = waves.peer();
        ann.connect(ben.addresses(), TIMEOUT);
        // A peer runs 32 exchanges at once.
        waves.run(
                wave -> waves.atOnce(36, i -> {
                    // Deriving the keys of a new name is slow, so only some names change.
                    String name = "notes " + i + "/" + (i < 2 ? wave : 0);
                    try (OpenDocument original = Documents.on(ann).open(name, "secret")) {
                        original.edit(document -> document.map("files").set("file", new byte[i < 2 ? 100_000 : 10]));
                        try (OpenDocument copy = Documents.on(ben).open(name, "secret")) {
                            if (i < 4) {
                                original.presence().setLocalState(Map.of("name", "Ann"));
                                copy.presence().setLocalState(Map.of("name", "Ben"));
                            }
                            if (i % 3 == 0) {
                                world.sleep(ofMillis(40L * wave + 10L * i));
                            } else {
                                assertThat(copy.awaitSynced(ofMinutes(1))).isTrue();
                            }
                        }
                    }
                }),
                "internal.libp2p.gossipsub.PeerScore topics",
                "internal.libp2p.gossipsub.SeenMessages");
    }

    @Test
    void a_space_releases_what_its_guests_readers_and_listeners_have_used() throws Exception {
        Peer founder = waves.peer();
        Peer outsider = waves.peer();
        List<Peer> guests = List.of(waves.peer(), waves.peer(), waves.peer(), waves.peer());
        Space space = Spaces.on(founder).create("Club", "Founder");
        Multiaddr address = founder.addresses().getFirst();
        waves.run(
                wave -> {
                    // A space admits 16 callers that it does not know.
                    waves.atOnce(20, _ -> {
                        try (Stream silent = outsider.open(address, Spaces.PROTOCOL)) {
                            silent.write(Bytes.fromHex(space.id()).toArray());
                            silent.readAll(1024);
                        }
                    });
                    String file = space.blobs().add(random(600_000)).reference();
                    String link = space.invite("Guest", Role.WRITER, terms -> terms.uses(3))
                            .link();
                    try (OpenDocument notes = space.document("notes");
                            Subscription _ = space.onMembers(_ -> {});
                            Subscription _ = space.onWithdrawal(_ -> {});
                            Subscription _ = space.receipt().onProgress(_ -> {})) {
                        notes.edit(document -> document.map("files").set("file", file));
                        assertThat(waves.atOnce(4, i -> visit(guests.get(i), link, file, ofMillis(1 + 40L * wave), i)))
                                .isBetween(1, 3);
                        space.members().stream()
                                .filter(member -> member.role() == Role.WRITER)
                                .forEach(space::remove);
                    }
                    guests.forEach(guest -> Spaces.on(guest).list().forEach(Spaces.on(guest)::delete));
                    space.compact();
                },
                // A space keeps each act, and the author of each feed.
                "internal.spaces.sync.Replica items",
                "internal.spaces.content.Contents readers",
                // These are caches of 4,096 entries.
                "internal.spaces.sync.Replica seenSignals",
                "spaces.SpaceFiles erased");
    }

    /** The first guest gives up its join, and the second one its download. */
    private static void visit(Peer guest, String link, String file, Duration briefly, int number) {
        Space space = Spaces.on(guest).join(link, number == 0 ? briefly : TIMEOUT);
        OpenDocument notes = space.document("notes");
        notes.presence().setLocalState(Map.of("guest", number));
        notes.edit(document -> document.map("guests").set("last", number));
        space.blobs().get(file).fetch(number == 1 ? briefly : TIMEOUT);
    }

    @Test
    void a_keeper_forgets_the_spaces_that_have_exceeded_its_quota_and_are_deleted() throws Exception {
        Peer founder = waves.peer();
        Peer keeper = waves.peer();
        List<String> problems = new ArrayList<>();
        Spaces own = Spaces.on(founder).onProblem(_ -> {});
        Spaces kept = Spaces.on(keeper).keep(founder.peerId()::equals, 100_000).onProblem(problems::add);
        waves.run(wave -> {
            problems.clear();
            Space space = own.create("Club", "Founder");
            space.addKeeper("Box", keeper.addresses().getFirst());
            assertThat(space.awaitSynced(TIMEOUT)).isTrue();
            for (int i = 0; i < 4; i++) {
                space.document("notes " + i)
                        .edit(document -> document.map("data").set("data", random(40_000)));
            }
            assertThat(space.awaitSynced(TIMEOUT)).isFalse();
            assertThat(problems).isNotEmpty();
            world.run(ofMillis(300L * wave));
            own.delete(space);
            kept.list().forEach(kept::delete);
        });
    }

    @Test
    void bitswap_releases_the_wants_of_failed_and_abandoned_downloads() throws Exception {
        Peer provider = waves.peer();
        Peer client = waves.peer();
        Ipfs source = Ipfs.on(provider, IpfsOptions.defaults().withoutDht().store(BlockStore.inMemory(4 << 20)));
        Ipfs ipfs = Ipfs.on(
                client, IpfsOptions.defaults().withoutDht().timeout(TIMEOUT).store(BlockStore.inMemory(1 << 20)));
        client.connect(provider.addresses(), TIMEOUT);
        OutputStream broken = OutputStream.nullOutputStream();
        broken.close();
        waves.run(
                wave -> {
                    List<Cid> roots = new ArrayList<>();
                    for (int bytes : new int[] {1_200_000, 400_000}) {
                        roots.add(source.add(new ByteArrayInputStream(random(bytes)), ImportProfile.UNIXFS_V1_2025));
                    }
                    Cid missing = Cid.parse("bafkreifjjcie6lypi6ny7amxnfftagclbuxndqonfipmb64f2km2devei4");
                    assertThat(waves.atOnce(5, i -> {
                                switch (i) {
                                    case 0 -> ipfs.block(IpfsPath.of(missing));
                                    case 1 -> ipfs.exportCar(IpfsPath.of(roots.getFirst()), broken);
                                    case 2 -> ipfs.copyRange(IpfsPath.of(roots.getFirst()), 0, 1_200_000, broken);
                                    case 3 -> ipfs.pin(IpfsPath.of(roots.getFirst()));
                                    default ->
                                        ipfs.exportCar(IpfsPath.of(roots.getLast()), OutputStream.nullOutputStream());
                                }
                            }))
                            .isOne();
                    ipfs.remove(ipfs.pin(IpfsPath.of(roots.getLast())));
                    // Removing has erased the content, which must fill the cache, so that the waves exceed its limit.
                    ipfs.exportCar(IpfsPath.of(roots.getLast()), OutputStream.nullOutputStream());
                    roots.forEach(source::remove);
                },
                "internal.ipfs.bitswap.WantMachine finished");
    }

    @Test
    void a_seeder_regains_the_slots_of_cancelled_and_finished_downloads() throws Exception {
        SimulatedHost seeder = world.newHost("seeder");
        Path file = Files.write(seeder.folder().resolve("file"), random(100_000));
        Metainfo metainfo;
        try (LocalContents contents = LocalContents.of(file)) {
            metainfo = TorrentMaker.make(contents, 16 << 10, List.of(), false, read -> {});
        }
        Path torrent = Files.write(seeder.folder().resolve("file.torrent"), metainfo.encode());
        seeder.spawn(
                "seeder",
                () -> TorrentDownload.start(
                        world,
                        torrent,
                        seeder.folder(),
                        options -> options.dht(false).port(6881).uploadLimit(200_000)));
        world.run(ofSeconds(1));
        // The seeder has four upload slots.
        waves.run(wave -> assertThat(waves.atOnce(6, i -> {
                    Path folder = Files.createDirectories(seeder.folder().resolve("download " + wave + "-" + i));
                    try (TorrentDownload download = TorrentDownload.start(
                            world,
                            metainfo.magnet().toString(),
                            folder,
                            options -> options.dht(false).peer(new Endpoint(seeder.ip(), 6881)))) {
                        if (i < 3) {
                            world.sleep(ofMillis(100L * wave + 700L * i));
                        } else {
                            download.await();
                        }
                    }
                }))
                .isEqualTo(6));
    }

    @Test
    void transfers_and_their_mailboxes_end_whichever_side_gives_up() throws Exception {
        Seed seed = Seed.start(
                world,
                options -> options.mailbox(
                                MailboxLimits.DEFAULT
                                        .mailboxes(4)
                                        .mailboxBytes(1 << 20)
                                        .bytes(1 << 20)
                                        .idle(ofMinutes(1)),
                                100,
                                ServicePolicy.OPEN)
                        .peer(Waves::quiet));
        Peer sender = waves.peer();
        Peer receiver = waves.peer();
        Path file = Files.write(folderOf(sender, "file"), random(200_000));
        waves.run(wave -> {
            waves.atOnce(5, i -> {
                world.sleep(ofMillis(10L * i));
                try (OutgoingTransfer out =
                                Transfers.on(sender).sendFiles(LocalContents.of(file), seed::configureTransfer);
                        IncomingTransfer in = Transfers.on(receiver).receive(out.code(), seed::configureTransfer)) {
                    in.awaitOffer(TIMEOUT);
                    if (i == 1) {
                        in.refuse("not wanted");
                    } else if (i != 2) {
                        in.accept(
                                DownloadFolder.at(folderOf(receiver, wave + "-" + i)),
                                i == 3 ? ofMillis(1 + 50L * wave) : TIMEOUT);
                        out.await(TIMEOUT);
                    }
                }
            });
            assertThat(folderOf(receiver, wave + "-0")).exists();
            world.run(ofMinutes(3));
        });
        assertReached(seed.peer(), "mailboxes");
    }

    @Test
    void an_inbox_regains_its_slots_and_its_space() throws Exception {
        Peer receiver = waves.peer();
        Peer sender = waves.peer();
        Inbox inbox =
                new Inbox(world, folderOf(receiver, "profile"), folderOf(receiver, "inbox"), 2 << 20, new Collector());
        Contacts contacts = Contacts.of(Map.of("sender", Ticket.of(sender), "receiver", Ticket.of(receiver)));
        inbox.serveContacts(new ProfileHost(receiver, () -> contacts, notice -> {}), () -> contacts);
        ContactLink link = link(sender, contacts, receiver);
        Path small = Files.write(folderOf(sender, "small"), random(50_000));
        Path large = Files.write(folderOf(sender, "large"), new byte[3 << 20]);
        waves.run(wave -> assertThat(waves.atOnce(18, i -> {
                    Stream stream = link.open(Inbox.SERVICE);
                    if (i % 3 == 1) {
                        world.at(world.elapsed().plusMillis(30L * (wave + i)), stream::reset);
                    }
                    try (StreamTransfer transfer = StreamTransfer.on(world, stream);
                            LocalContents contents = LocalContents.of(i == 2 ? large : small)) {
                        transfer.send(contents, Bytes.wrap(random(16)));
                    }
                }))
                .isPositive());
        assertReached(receiver, "inbox-streams-of-sender");
    }

    private static ContactLink link(Peer client, Contacts contacts, Peer server) {
        return new ContactLink(
                new ProfileHost(client, () -> contacts, notice -> {}),
                client.peerId(),
                () -> contacts,
                server.peerId());
    }

    @Test
    void a_chat_keeps_the_size_of_its_history() throws Exception {
        Peer writer = waves.peer();
        Peer reader = waves.peer();
        Contacts contacts = Contacts.of(Map.of("writer", Ticket.of(writer), "reader", Ticket.of(reader)));
        ProfileHost host = new ProfileHost(reader, () -> contacts, notice -> {});
        ChatService.start(world, folderOf(reader, "profile"), host, reader.peerId(), () -> contacts, note -> {});
        ContactLink toWriter = new ContactLink(host, reader.peerId(), () -> contacts, writer.peerId());
        ContactLink toReader = link(writer, contacts, reader);
        // The history holds one mebibyte.
        waves.run(
                wave -> {
                    try (PrivateChat chat =
                                    PrivateChat.open(world, folderOf(writer, "profile"), toReader, new Collector());
                            PrivateChat _ =
                                    PrivateChat.open(world, folderOf(reader, "profile"), toWriter, new Collector())) {
                        IntStream.range(0, 18).forEach(i -> chat.write("x".repeat(60_000), message -> {}));
                        world.run(ofMillis(100L * wave));
                        reader.connections().forEach(Waves::abort);
                        assertThat(chat.awaitDelivery(ofMinutes(1))).isZero();
                        chat.write("This one waits for the next wave.", message -> {});
                    }
                },
                "node.chat.ChatLog$State dropped");
    }

    @Test
    void a_volunteer_regains_its_cores_from_finished_and_cancelled_jobs() throws Exception {
        Peer owner = waves.peer();
        Peer worker = waves.peer();
        Copying work = new Copying(world);
        Volunteer volunteer = Volunteer.on(
                worker,
                JobAccess.OPEN,
                work,
                VolunteerOptions.DEFAULT.cores(2).memoryBytes(1 << 30).time(ofHours(1)),
                job -> {});
        worker.connect(owner.addresses(), TIMEOUT);
        waves.run(
                wave -> {
                    for (boolean cancels : List.of(true, false)) {
                        try (Job job = Jobs.on(owner, JobAccess.OPEN, work)
                                .submit(
                                        new byte[1],
                                        work,
                                        JobOptions.of("copying " + wave + cancels)
                                                .cores(0)
                                                .quorum(1))) {
                            assertThat(world.runUntil(() -> volunteer.runningUnits() == 2, ofMinutes(6)))
                                    .isTrue();
                            volunteer.cores(1);
                            world.run(ofMillis(300L * wave));
                            volunteer.cores(2);
                            assertThat(cancels || job.await(ofMinutes(10))).isTrue();
                        }
                        world.run(TIMEOUT);
                    }
                },
                "programs.jobs.Volunteer jobs");
    }

    /** Six units, and a program that copies its input and fails for one of them. */
    private record Copying(World world) implements Programs, Programs.Running, JobUnits {
        @Override
        public Running open(byte[] program, Limits limits) {
            return this;
        }

        @Override
        public Outcome run(byte[] input) {
            world.sleep(ofSeconds(2));
            return new Outcome(Outcome.Kind.ENDED, input.length == 3 ? 1 : 0, 1, input, "");
        }

        @Override
        public Running duplicate() {
            return this;
        }

        @Override
        public void close() {}

        @Override
        public int count() {
            return 6;
        }

        @Override
        public String version() {
            return "1";
        }

        @Override
        public byte[] input(int unit) {
            return new byte[unit];
        }

        @Override
        public void settled(SettledUnit unit) {}

        @Override
        public void reopened(int unit) {}

        @Override
        public void abandoned(int unit, String reason) {}
    }

    /** A user who reads each message and takes each file out of the inbox. */
    private static final class Collector implements Inbox.Listener, PrivateChat.Listener {
        @Override
        public void accepted(PeerId from, Listing listing) {}

        @Override
        public void saved(Inbox.Arrival arrival) {
            assertThatCode(() -> Files.delete(arrival.path())).doesNotThrowAnyException();
        }

        @Override
        public void failed(PeerId from, String name, String reason, boolean resumable) {}

        @Override
        public boolean messages(List<ChatMessage> messages) {
            return true;
        }

        @Override
        public void delivered(List<ChatMessage> messages, int left) {}

        @Override
        public void status(ChatStatus status) {}

        @Override
        public void note(String sentence) {}
    }
}
