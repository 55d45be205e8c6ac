package dev.starling.internal.srp.timing;

import static org.assertj.core.api.Assertions.assertThatNoException;

import java.lang.invoke.MethodHandles;
import org.junit.jupiter.api.Test;

class SrpTimingTest {
    @Test
    void the_times_satisfy_the_relations_that_the_protocol_relies_on() {
        assertThatNoException().isThrownBy(() -> MethodHandles.lookup().ensureInitialized(SrpTiming.class));
    }
}
