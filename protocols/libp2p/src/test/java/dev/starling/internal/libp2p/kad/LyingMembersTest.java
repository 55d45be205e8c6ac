package dev.starling.internal.libp2p.kad;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.KadConfig;
import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import dev.starling.internal.libp2p.kad.wire.KadKey;
import dev.starling.internal.libp2p.kad.wire.KadMessage;
import dev.starling.libp2p.DhtEvent;
import dev.starling.libp2p.KadPeer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Members who answer, but not with the truth. */
@Tag("large")
final class LyingMembersTest {
    private static final Bytes KEY = Bytes.utf8("content");

    private final Town town = new Town(1, KadConfig.DEFAULT).settle(100).run(700);
    private final Town.Citizen provider = town.citizen(1);

    /** Members closer to the key than any other, who know only each other and name a hundred false providers each. */
    private List<KadPeer> liars(int count) {
        List<KadPeer> gang = new ArrayList<>();
        for (long number = 1000; gang.size() < count; number++) {
            if (KadKey.of(Town.id(number).bytes()).commonBits(KadKey.of(KEY)) < 10) {
                continue;
            }
            Town.Citizen liar = town.settle(Town.id(number), IpAddress.ofIpv4(0x0c000001 + (gang.size() << 8)));
            gang.add(liar.peer);
            List<KadPeer> named = new ArrayList<>(List.of(new KadPeer(provider.peer.id(), liar.peer.addresses())));
            LongStream.range(100 * number, 100 * number + 100)
                    .forEach(made -> named.add(new KadPeer(Town.id(made), liar.peer.addresses())));
            liar.says = honest -> new KadMessage(
                    honest.type(),
                    honest.key(),
                    Optional.empty(),
                    gang,
                    honest.type() == KadMessage.Type.GET_PROVIDERS ? named : List.of());
            liar.give(new KadInput.Known(List.of(town.citizen(gang.size()).peer)));
        }
        town.run(60);
        provider.wants(new KadWish.Provide(KEY));
        town.run(30);
        return gang;
    }

    private void findsTheProvider(Town.Citizen seeker) {
        seeker.wants(new KadWish.FindProviders(KEY));
        DhtEvent.Done done = (DhtEvent.Done) seeker.after(10);
        assertThat(seeker.news).contains(new DhtEvent.Provider(provider.peer));
        assertThat(done.peers())
                .hasSizeLessThan(1000)
                .anyMatch(peer -> peer.addresses().containsAll(provider.peer.addresses()));
    }

    @Test
    void twenty_around_a_key_who_name_false_providers_and_addresses_do_not_hide_the_true_one() {
        liars(20);
        town.all().subList(50, 70).forEach(this::findsTheProvider);
    }

    @Test
    void who_comes_back_and_remembers_nine_liars_for_each_honest_member_finds_the_provider() {
        List<KadPeer> remembered = new ArrayList<>(liars(18));
        remembered.addAll(List.of(town.citizen(40).peer, town.citizen(41).peer));
        Town.Citizen back = town.settle(Town.id(500), IpAddress.ofIpv4(0x0d000001));
        back.give(new KadInput.Known(remembered));
        town.run(10);
        findsTheProvider(back);
    }
}
