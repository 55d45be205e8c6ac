package dev.starling.filesharing.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.internal.host.runner.ByteLink;
import dev.starling.internal.host.spi.InternalWorld;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A file on its way, and what becomes of it when its source dies. */
class DownloadsTest {
    private static final int FILE = 3;

    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private final Downloads downloads = new Downloads((file, offset, data) -> {
        byte[] came = new byte[data.remaining()];
        data.duplicate().get(came);
        assertThat(came).isEqualTo(new Songs(FILE).content(FILE, offset, came.length));
    });
    private final LinkDriver wanting = InternalWorld.of(world).newLinkDriver();

    /** How both programs ask for a file and give it. */
    enum Way {
        GNUTELLA,
        NAPSTER;

        private UploadHandler upload(ServedFiles files) {
            return this == GNUTELLA ? UploadHandler.gnutella(files) : UploadHandler.napster(files);
        }

        private Downloads.Protocol protocol() {
            return this == GNUTELLA ? Downloads::gnutella : Downloads.napster("me");
        }
    }

    /** Serves the file; returns where. */
    private Endpoint serve(Way way, LinkDriver links, int file) {
        return links.listen(
                        Multiaddr.parse("/ip4/0.0.0.0/tcp/0"),
                        link -> ByteLink.begin(link, way.upload(new Songs(file))))
                .addresses()
                .getFirst()
                .endpoint()
                .orElseThrow();
    }

    @ParameterizedTest
    @EnumSource
    void where_a_source_dies_the_next_one_goes_on_with_what_is_missing(Way way) {
        LinkDriver first = InternalWorld.of(world).newLinkDriver();
        Downloads.Download download =
                downloads.begin(wanting, Songs.wanted(FILE), serve(way, first, FILE), way.protocol());
        download.addSource(serve(way, InternalWorld.of(world).newLinkDriver(), FILE));
        world.run(Duration.ofMillis(1500));
        first.close();
        // More than half of two seconds' worth was there: all of it anew would take longer than this.
        world.run(Duration.ofMillis(1700));
        assertThat(downloads.done()).isEqualTo(1);
        assertThat(downloads.inProgress()).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void without_another_source_it_has_failed(Way way) {
        LinkDriver only = InternalWorld.of(world).newLinkDriver();
        downloads.begin(wanting, Songs.wanted(FILE), serve(way, only, FILE), way.protocol());
        world.run(Duration.ofSeconds(1));
        assertThat(downloads.inProgress()).isEqualTo(1);
        only.close();
        world.run(Duration.ofSeconds(2));
        assertThat(downloads.failed()).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource
    void a_file_that_is_not_there_is_not_fetched(Way way) {
        downloads.begin(
                wanting,
                Songs.wanted(FILE),
                serve(way, InternalWorld.of(world).newLinkDriver(), FILE + 1),
                way.protocol());
        world.run(Duration.ofSeconds(3));
        assertThat(downloads.failed()).isEqualTo(1);
        assertThat(downloads.done()).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void the_downloads_of_who_is_gone_count_for_nothing(Way way) {
        downloads.begin(
                wanting, Songs.wanted(FILE), serve(way, InternalWorld.of(world).newLinkDriver(), FILE), way.protocol());
        world.run(Duration.ofSeconds(1));
        downloads.abandon(wanting);
        wanting.close();
        world.run(Duration.ofSeconds(3));
        assertThat(List.of(downloads.inProgress(), downloads.done(), downloads.failed()))
                .containsOnly(0);
    }
}
