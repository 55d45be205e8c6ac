package dev.starling.testbed.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import org.junit.jupiter.api.Test;

/** Programs that were written when banks lived here find them here. */
@SuppressWarnings("deprecation")
class FormerNamesTest {
    @Test
    void banks_pay_each_other_by_their_former_names() {
        Bytes one = Bytes.utf8("one");
        Bytes other = Bytes.utf8("other");
        TokenBank payer = new TokenBank(one, 100);
        TokenBank payee = new TokenBank(other, 100);
        Bytes transfer = payer.pay(other, 30);
        payee.receive(one, transfer);
        payee.receive(one, transfer);
        assertThat(Transfer.read(transfer).amount()).isEqualTo(30);
        assertThat(payee.repeated()).isEqualTo(1);
        BankState state = BankState.read(payee.state());
        assertThat(state.balance()).isEqualTo(payee.balance()).isEqualTo(130);
        assertThat(state.account(one).has(1)).isTrue();
        assertThat(state.account(one).has(2)).isFalse();
        assertThat(state.account(other).sent()).isZero();
    }
}
