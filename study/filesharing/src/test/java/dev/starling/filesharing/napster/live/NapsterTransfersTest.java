package dev.starling.filesharing.napster.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.encoding.Multiaddr;
import dev.starling.filesharing.napster.NapsterCodec;
import dev.starling.filesharing.napster.NapsterEvent;
import dev.starling.filesharing.napster.NapsterMessage;
import dev.starling.filesharing.transfer.Downloads;
import dev.starling.filesharing.transfer.FileDownload;
import dev.starling.filesharing.transfer.FoundFile;
import dev.starling.filesharing.transfer.MemoryShare;
import dev.starling.filesharing.transfer.SharedFiles;
import dev.starling.internal.host.runner.ByteLink;
import dev.starling.internal.host.spi.InternalWorld;
import dev.starling.overlay.live.TrafficCounter;
import dev.starling.sim.SimulatedWorld;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files from one client to another, whoever has to make the connection. */
@Timeout(60)
class NapsterTransfersTest {
    private static final int BYTES = 200_000;
    private static final String NAME = "moonlight sonata.mp3";

    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private final NapsterServerRunner hub =
            new NapsterServerRunner(world, "0.0.0.0", new SplittableRandom(1), new TrafficCounter());
    private final MemoryShare original = MemoryShare.filled(NAME, BYTES);
    private final SharedFiles shared = new SharedFiles(world, original, given -> {});
    private final List<NapsterMessage.Result> results = new ArrayList<>();

    private NapsterPeer peer(String nick, boolean firewalled, List<NapsterMessage.Tune> tunes) {
        NapsterPeer made = new NapsterPeer(
                world,
                0,
                new NapsterPeer.Self(nick, Multiaddr.parse("/ip4/0.0.0.0/tcp/0"), firewalled, true),
                hub.address(),
                tunes,
                shared,
                new SplittableRandom(2),
                new TrafficCounter(),
                new NapsterPeer.Listener() {
                    @Override
                    public void found(NapsterPeer who, NapsterEvent.Found found) {
                        results.addAll(found.results());
                    }

                    @Override
                    public void accepted(NapsterPeer who, NapsterMessage.DownloadAccepted where) {}
                });
        made.join();
        return made;
    }

    private FileDownload fetch(NapsterPeer seeker, String owner, MemoryShare into) {
        Downloads.RemoteFile wanted = new Downloads.RemoteFile(0, NAME, BYTES);
        return FileDownload.begin(
                world,
                new FileDownload.Plan(
                        wanted, MemoryShare.PIECE_BYTES, Optional.empty(), Downloads.napster(seeker.nick())),
                into,
                List.of(new FileDownload.Source(hub.address(), wanted, seeker.connector(owner, NAME, BYTES))));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_file_comes_from_who_can_be_reached_and_who_cannot(boolean firewalled) {
        peer("anna", firewalled, shared.tunes(unsaid -> {}));
        NapsterPeer seeker = peer("berta", false, List.of());
        world.run(Duration.ofSeconds(2));
        seeker.search("moonlight");
        world.run(Duration.ofSeconds(2));
        assertThat(results)
                .singleElement()
                .satisfies(result -> assertThat(result.nick()).isEqualTo("anna"));
        MemoryShare copy = new MemoryShare("copy", BYTES);
        copy.write(0, original.bytes, 0, MemoryShare.PIECE_BYTES);
        copy.markComplete(0);
        assertThat(fetch(seeker, "anna", copy).complete().await(Duration.ofMinutes(1)))
                .isPresent();
        assertThat(copy.bytes).isEqualTo(original.bytes);
    }

    /** Its answer would have the name in quotes, and so be longer than a message may be. */
    @Test
    void a_question_that_cannot_be_answered_does_not_end_the_server() {
        byte[] login = NapsterCodec.encode(new NapsterMessage.Login("eve", "x", 0, "x", 0))
                .toArray();
        byte[] text = ("nobody " + "f".repeat(NapsterCodec.TEXT_BYTES_MAX - 7)).getBytes(StandardCharsets.UTF_8);
        ByteBuffer ask = ByteBuffer.allocate(4 + text.length).order(ByteOrder.LITTLE_ENDIAN);
        ask.putShort((short) text.length).putShort((short) 203).put(text);
        InternalWorld.of(world)
                .newLinkDriver()
                .dial(
                        Multiaddr.of(hub.address(), "tcp"),
                        link -> {
                            ByteLink made = ByteLink.begin(link, new NapsterLinkHandler(message -> {}, () -> {}));
                            made.send(login);
                            made.send(ask.array());
                            return made;
                        },
                        (code, reason) -> {});
        world.run(Duration.ofSeconds(1));
        NapsterPeer anna = peer("anna", false, List.of());
        world.run(Duration.ofSeconds(1));
        assertThat(anna.isLoggedIn()).isTrue();
    }

    @Test
    void who_asks_for_more_than_a_message_can_say_is_told_and_goes_on() {
        NapsterPeer seeker = peer("berta", false, shared.tunes(unsaid -> {}));
        world.run(Duration.ofSeconds(1));
        assertThatThrownBy(() -> seeker.search("x".repeat(3_000))).isInstanceOf(IllegalArgumentException.class);
        seeker.search("moonlight");
        world.run(Duration.ofSeconds(1));
        assertThat(results).hasSize(1);
    }

    @Test
    void between_two_who_cannot_be_reached_nothing_comes_and_that_is_said() {
        peer("anna", true, shared.tunes(unsaid -> {}));
        NapsterPeer seeker = peer("berta", true, List.of());
        world.run(Duration.ofSeconds(2));
        FileDownload fetch = fetch(seeker, "anna", new MemoryShare("copy", BYTES));
        assertThatThrownBy(() -> fetch.complete().await(Duration.ofMinutes(10)))
                .hasMessageContaining("neither anna nor this machine accepts inbound connections");
    }

    /** Its line is slow, and that of who searches is not. */
    @Test
    void who_searches_as_soon_as_another_has_joined_finds_his_files() {
        NapsterPeer seeker = peer("berta", false, List.of());
        world.run(Duration.ofSeconds(2));
        world.bandwidth(2_000, 1 << 20);
        List<Integer> joined = new ArrayList<>();
        NapsterSession anna = new NapsterSession(
                world,
                new NapsterPeer.Self("anna", Multiaddr.parse("/ip4/0.0.0.0/tcp/0"), false, true),
                hub.address(),
                Optional.of(shared),
                unsaid -> {},
                new SplittableRandom(3),
                new NapsterSession.Listener() {
                    @Override
                    public void joined(int files) {
                        joined.add(files);
                        seeker.search("moonlight");
                    }

                    @Override
                    public void found(FoundFile file) {}

                    @Override
                    public void searched() {}

                    @Override
                    public void alone(String why) {}

                    @Override
                    public void refused(String why) {}
                });
        anna.join();
        world.run(Duration.ofSeconds(20));
        assertThat(joined).containsExactly(1);
        assertThat(results).hasSize(1);
    }
}
