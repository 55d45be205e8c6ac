package dev.starling.internal.libp2p.kad;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.identity.Identity;
import dev.starling.internal.libp2p.kad.value.IpnsName;
import dev.starling.internal.libp2p.kad.value.IpnsRecord;
import dev.starling.internal.libp2p.kad.value.Validators;
import dev.starling.internal.libp2p.kad.wire.KadMessage;
import dev.starling.libp2p.DhtEvent;
import dev.starling.libp2p.KadPeer;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class GetValueTargetTest {
    @Test
    void a_lookup_that_finds_only_an_expired_record_names_its_expiry_and_the_local_time() {
        Identity site = Identity.ofSeed(Bytes.wrap(new byte[32]));
        Bytes key = IpnsName.key(site.peerId());
        Bytes record = new IpnsRecord("/ipfs/site", 1, Instant.parse("2030-01-02T00:00:00Z"), 0).seal(site);
        long nowMs = Instant.parse("2030-01-04T00:00:00Z").toEpochMilli();
        GetValueTarget target = new GetValueTarget(key, 1, Validators.DEFAULT, nowMs);

        assertThat(target.onResponse(new KadPeer(site.peerId(), List.of()), KadMessage.put(key, record), news -> {}))
                .isFalse();

        assertThat(target.outcome(List.of(), List.of(), 1))
                .isInstanceOf(DhtEvent.Failed.class)
                .asString()
                .contains("NOT_FOUND", "expired at 2030-01-02T00:00:00Z", "clock says 2030-01-04T00:00:00Z");
    }
}
