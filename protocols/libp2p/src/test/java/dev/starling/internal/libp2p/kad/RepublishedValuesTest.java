package dev.starling.internal.libp2p.kad;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.KadConfig;
import dev.starling.core.Bytes;
import dev.starling.internal.libp2p.kad.wire.KadMessage;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A restart keeps a value according to the age of its stored copy, so a republication must renew that copy. */
final class RepublishedValuesTest {
    private final Town town = new Town(1, KadConfig.DEFAULT).settle(2);
    private final Town.Citizen server = town.citizen(0);

    private void publish() {
        KadMessage put = KadMessage.put(Bytes.utf8("/free/x"), Bytes.utf8("a"));
        server.give(new KadInput.Asked(999_999, town.citizen(1).peer.id(), Optional.empty(), put, Optional.empty()));
    }

    @Test
    void a_repeated_value_is_stored_again_after_an_hour_but_not_earlier() {
        publish();
        town.run(60);
        publish();
        assertThat(server.left).hasSize(1);

        town.run(2 * 3600);
        publish();
        assertThat(server.left).hasSize(2);
    }
}
