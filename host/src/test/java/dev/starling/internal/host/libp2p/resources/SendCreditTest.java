package dev.starling.internal.host.libp2p.resources;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.internal.host.flow.ByteBudget;
import org.junit.jupiter.api.Test;

final class SendCreditTest {
    private final SendCredit credit = new SendCredit(new ByteBudget(1 << 20));

    @Test
    void a_writer_waits_for_the_first_credit_of_a_new_stream() {
        assertThat(credit.isAvailable(100)).isFalse();
        credit.add(1);
        assertThat(credit.isAvailable(100)).isTrue();
        assertThat(credit.take(100)).isOne();
        assertThat(credit.isAvailable(99)).isFalse();
    }

    @Test
    void an_empty_write_needs_no_credit() {
        assertThat(credit.isAvailable(0)).isTrue();
    }
}
