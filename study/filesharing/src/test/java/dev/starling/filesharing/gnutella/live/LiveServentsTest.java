package dev.starling.filesharing.gnutella.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import dev.starling.filesharing.gnutella.GnutellaConfig.Role;
import dev.starling.filesharing.gnutella.GnutellaMessage.QueryHit;
import dev.starling.filesharing.gnutella.GnutellaMessage.Result;
import dev.starling.filesharing.gnutella.Guid;
import dev.starling.filesharing.gnutella.Library;
import dev.starling.filesharing.transfer.Downloads;
import dev.starling.filesharing.transfer.FileDownload;
import dev.starling.filesharing.transfer.MemoryShare;
import dev.starling.filesharing.transfer.ServedFiles;
import dev.starling.filesharing.transfer.SharedFiles;
import dev.starling.filesharing.transfer.SourceConnector;
import dev.starling.filesharing.transfer.UploadHandler;
import dev.starling.internal.host.runner.ByteLink;
import dev.starling.internal.host.spi.InternalWorld;
import dev.starling.overlay.live.TrafficCounter;
import dev.starling.sim.SimulatedWorld;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An ultrapeer, a leaf that shares a file, and a leaf that wants it. */
@Timeout(60)
class LiveServentsTest {
    private static final int BYTES = 300_000;

    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private final List<QueryHit> hits = Collections.synchronizedList(new ArrayList<>());
    private final List<String> given = Collections.synchronizedList(new ArrayList<>());
    private final MemoryShare original = MemoryShare.filled("moonlight.ogg", BYTES);
    private @Nullable Servent searcher;
    private final Servent ultrapeer = servent(Role.ULTRAPEER, null, false, List.of());

    private Servent servent(Role role, @Nullable SharedFiles files, boolean firewalled, List<Endpoint> first) {
        Servent made = new Servent(
                world,
                0,
                role,
                new Servent.Settings(
                        Multiaddr.parse("/ip4/0.0.0.0/tcp/0"), true, true, firewalled, Duration.ofSeconds(1)),
                files == null ? Library.EMPTY : files,
                files == null ? ServedFiles.NONE : files,
                new SplittableRandom(role.ordinal()),
                new TrafficCounter(),
                () -> first,
                (who, hit) -> hits.add(hit));
        made.join();
        return made;
    }

    private Servent leaf(@Nullable SharedFiles files, boolean firewalled) {
        return servent(Role.LEAF, files, firewalled, List.of(ultrapeer.address()));
    }

    private SharedFiles shared(MemoryShare file) {
        return new SharedFiles(world, file, given::add).digesting();
    }

    private QueryHit found(Servent seeker) {
        world.run(Duration.ofSeconds(2));
        seeker.search(new Guid(5, 5), "moonlight");
        world.run(Duration.ofSeconds(2));
        assertThat(hits).hasSize(1);
        return hits.getFirst();
    }

    private FileDownload fetch(Servent seeker, QueryHit hit, MemoryShare into, Optional<Bytes> sha1) {
        Result result = hit.results().getFirst();
        Downloads.RemoteFile wanted =
                new Downloads.RemoteFile(result.index(), result.name().text(), result.size());
        return FileDownload.begin(
                world,
                new FileDownload.Plan(wanted, MemoryShare.PIECE_BYTES, sha1, Downloads::gnutella),
                into,
                List.of(new FileDownload.Source(hit.address(), wanted, seeker.connector(hit, result.index()))));
    }

    @Test
    void a_leaf_finds_and_fetches_what_another_one_shares() {
        leaf(shared(original), false);
        Servent seeker = leaf(null, false);
        QueryHit hit = found(seeker);
        assertThat(hit.firewalled()).isFalse();
        assertThat(hit.results().getFirst().sha1()).contains(original.sha1());
        MemoryShare copy = new MemoryShare("copy", BYTES);
        FileDownload fetch = fetch(seeker, hit, copy, Optional.of(original.sha1()));
        assertThat(fetch.complete().await(Duration.ofMinutes(1))).contains("copy");
        assertThat(copy.bytes).isEqualTo(original.bytes);
        assertThat(copy.present().cardinality()).isEqualTo(Math.ceilDiv(BYTES, MemoryShare.PIECE_BYTES));
        assertThat(given).containsExactly("a peer has downloaded moonlight.ogg");
        assertThat(ultrapeer.neighbours()).hasSize(2).allMatch(Servent.Contact::deflated);
    }

    @Test
    void a_search_reaches_whoever_has_just_become_a_neighbour() {
        leaf(shared(original), false);
        world.run(Duration.ofSeconds(2));
        Servent seeker = new Servent(
                world,
                0,
                Role.LEAF,
                new Servent.Settings(Multiaddr.parse("/ip4/0.0.0.0/tcp/0"), true, true, false, Duration.ofSeconds(1)),
                Library.EMPTY,
                ServedFiles.NONE,
                new SplittableRandom(7),
                new TrafficCounter(),
                () -> List.of(ultrapeer.address()),
                new Servent.Listener() {
                    @Override
                    public void hit(Servent who, QueryHit hit) {
                        hits.add(hit);
                    }

                    @Override
                    public void met(Servent.Contact neighbour) {
                        seeking(neighbour);
                    }
                });
        searcher = seeker;
        seeker.join();
        world.run(Duration.ofSeconds(2));
        assertThat(hits).hasSize(1);
    }

    private void seeking(Servent.Contact neighbour) {
        assertThat(neighbour.role()).isEqualTo(Role.ULTRAPEER);
        Objects.requireNonNull(searcher).search(new Guid(6, 6), "moonlight");
    }

    @Test
    void whoever_cannot_be_reached_is_asked_to_connect() {
        leaf(shared(original), true);
        Servent seeker = leaf(null, false);
        QueryHit hit = found(seeker);
        assertThat(hit.firewalled()).isTrue();
        MemoryShare copy = new MemoryShare("copy", BYTES);
        assertThat(fetch(seeker, hit, copy, Optional.empty()).complete().await(Duration.ofMinutes(1)))
                .isPresent();
        assertThat(copy.bytes).isEqualTo(original.bytes);
    }

    @Test
    void only_what_is_missing_is_fetched() {
        leaf(shared(original), false);
        Servent seeker = leaf(null, false);
        QueryHit hit = found(seeker);
        MemoryShare copy = new MemoryShare("copy", BYTES);
        copy.write(0, original.bytes, 0, 2 * MemoryShare.PIECE_BYTES);
        copy.markComplete(0);
        copy.markComplete(1);
        FileDownload fetch = fetch(seeker, hit, copy, Optional.of(original.sha1()));
        assertThat(fetch.kept()).isEqualTo(2 * MemoryShare.PIECE_BYTES);
        assertThat(fetch.complete().await(Duration.ofMinutes(1))).isPresent();
        assertThat(copy.bytes).isEqualTo(original.bytes);
        assertThat(given).as("what else has left").isEmpty();
    }

    @Test
    void what_cannot_take_its_place_is_said() {
        leaf(shared(original), false);
        Servent seeker = leaf(null, false);
        FileDownload fetch =
                fetch(seeker, found(seeker), new MemoryShare("copy", BYTES).taken(), Optional.of(original.sha1()));
        assertThatThrownBy(() -> fetch.complete().await(Duration.ofMinutes(1)))
                .hasMessageContaining("copy was created during the download");
    }

    @Test
    void what_is_there_already_needs_nobody() {
        Servent owner = leaf(shared(original), false);
        Servent seeker = leaf(null, false);
        QueryHit hit = found(seeker);
        owner.close();
        MemoryShare copy = MemoryShare.filled("copy", BYTES);
        for (int piece = 0; piece * MemoryShare.PIECE_BYTES < BYTES; piece++) {
            copy.markComplete(piece);
        }
        assertThat(fetch(seeker, hit, copy, Optional.of(original.sha1()))
                        .complete()
                        .await(Duration.ofSeconds(1)))
                .contains("copy");
    }

    /** gtk-gnutella names none once it knows the digest. */
    @Test
    void whoever_is_asked_to_connect_does_so_whatever_the_number() {
        leaf(shared(original), true);
        Servent seeker = leaf(null, false);
        QueryHit hit = found(seeker);
        List<String> reached = Collections.synchronizedList(new ArrayList<>());
        seeker.connector(hit, 0xffff_ffffL).connect(new SourceConnector.Caller() {
            @Override
            public ByteLink.Handler handler(boolean called) {
                reached.add("called " + called);
                return UploadHandler.gnutella(ServedFiles.NONE);
            }

            @Override
            public void unreachable(String why) {
                reached.add(why);
            }
        });
        world.run(Duration.ofSeconds(30));
        assertThat(reached).containsExactly("called true");
    }

    @Test
    void whoever_connects_and_says_nothing_is_given_up() {
        List<String> ends = Collections.synchronizedList(new ArrayList<>());
        InternalWorld.of(world)
                .newLinkDriver()
                .dial(
                        Multiaddr.of(ultrapeer.address(), "tcp"),
                        link -> ByteLink.begin(link, new Silent(ends)),
                        (code, reason) -> ends.add(reason));
        world.run(Duration.ofSeconds(9));
        assertThat(ends).isEmpty();
        world.run(Duration.ofSeconds(2));
        assertThat(ends).containsExactly("closed");
    }

    private record Silent(List<String> ends) implements ByteLink.Handler {
        @Override
        public void received(ByteLink link, ByteBuffer data) {}

        @Override
        public void closed(ByteLink link) {
            ends.add("closed");
        }
    }

    @Test
    void a_part_that_was_wrong_is_fetched_again_and_another_file_is_refused() {
        leaf(shared(original), false);
        Servent seeker = leaf(null, false);
        QueryHit hit = found(seeker);
        MemoryShare spoiled = new MemoryShare("copy", BYTES);
        spoiled.markComplete(0);
        assertThat(fetch(seeker, hit, spoiled, Optional.of(original.sha1()))
                        .complete()
                        .await(Duration.ofMinutes(1)))
                .isPresent();
        assertThat(spoiled.bytes).isEqualTo(original.bytes);
        MemoryShare never = new MemoryShare("never", BYTES);
        FileDownload other = fetch(
                seeker, hit, never, Optional.of(MemoryShare.filled("other", 5).sha1()));
        assertThatThrownBy(() -> other.complete().await(Duration.ofMinutes(2)))
                .hasMessageContaining("does not match the file's SHA-1 hash");
        assertThat(never.isFinished()).isFalse();
    }

    @Test
    void who_is_gone_is_named_after_some_trials() {
        Servent owner = leaf(shared(original), false);
        Servent seeker = leaf(null, false);
        QueryHit hit = found(seeker);
        owner.close();
        FileDownload fetch = fetch(seeker, hit, new MemoryShare("copy", BYTES), Optional.empty());
        assertThatThrownBy(() -> fetch.complete().await(Duration.ofMinutes(5)))
                .hasMessageContaining("moonlight.ogg: " + hit.address() + " cannot be reached");
    }
}
