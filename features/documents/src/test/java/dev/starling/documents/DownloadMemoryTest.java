package dev.starling.documents;

import static dev.starling.internal.core.util.Nanos.HOUR;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The values that two documents of one peer are downloading share a budget. */
class DownloadMemoryTest {
    private static final int MIB = 1 << 20;

    private final SplittableRandom random = new SplittableRandom(1);
    private final PeerId source = Identity.generate(random).peerId();
    private final Transfers.Memory memory = new Transfers.Memory(MIB, 10 * MIB, 10 * MIB);
    private final Transfers first = downloading();
    private final Transfers second = downloading();

    private Transfers downloading() {
        Transfers transfers = new Transfers(memory, random);
        transfers.beginDownload(source, 1);
        return transfers;
    }

    private boolean keeps(Transfers transfers, int mebibytes) {
        return transfers.keepPartial(source, new PartialPart(1, (long) mebibytes * MIB));
    }

    @Test
    void a_value_is_refused_until_another_one_has_arrived() {
        assertThat(keeps(first, 11)).isFalse();
        assertThat(keeps(first, 6)).isTrue();
        assertThat(keeps(second, 6)).isFalse();
        first.forgetPartial(source);
        assertThat(keeps(second, 10)).isTrue();
    }

    @Test
    void a_part_of_the_usual_size_is_never_refused() {
        assertThat(keeps(first, 10)).isTrue();
        assertThat(keeps(second, 1)).isTrue();
    }

    @Test
    void an_interrupted_download_holds_its_memory_until_it_expires() {
        keeps(first, 10);
        first.endDownload(source, /* interrupted= */ true);
        assertThat(keeps(second, 10)).isFalse();
        first.tick(HOUR);
        assertThat(keeps(second, 10)).isTrue();
    }

    @Test
    void a_closed_document_holds_no_memory() {
        keeps(first, 10);
        first.close();
        keeps(first, 10);
        assertThat(keeps(second, 10)).isTrue();
    }
}
