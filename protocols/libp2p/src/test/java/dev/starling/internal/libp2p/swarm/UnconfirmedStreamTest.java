package dev.starling.internal.libp2p.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Env;
import dev.starling.internal.libp2p.yamux.MuxInput;
import dev.starling.testing.TestEnv;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class UnconfirmedStreamTest {
    private static final long SECOND = 1_000_000_000L;
    private static final long STREAM = 1;

    @Test
    void a_lazy_proposal_has_no_deadline_until_its_owner_has_closed_both_directions() {
        List<MuxInput> toMuxer = new ArrayList<>();
        StreamNegotiator negotiator = new StreamNegotiator(protocol -> false, toMuxer::add);
        negotiator.request(7, List.of("/echo/1.0.0"));
        negotiator.opened(7, STREAM, new TestEnv<>(0, output -> {}));

        negotiator.deferStopReading(STREAM, SECOND);
        assertThat(negotiator.deadlineNs()).isEqualTo(Env.NEVER);
        negotiator.deferFinish(STREAM, 100 * SECOND);
        assertThat(negotiator.deadlineNs()).isEqualTo(160 * SECOND);
        negotiator.tick(new TestEnv<>(160 * SECOND, output -> {}));

        assertThat(toMuxer).endsWith(new MuxInput.Reset(STREAM));
        assertThat(negotiator.count()).isZero();
    }
}
