package dev.starling.internal.libp2p.kad;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.internal.libp2p.kad.wire.KadMessage;
import dev.starling.libp2p.DhtEvent;
import dev.starling.libp2p.KadPeer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A search for a limited number of providers, with one lying node that answers first. */
final class LimitedProvidersTargetTest {
    private static final Bytes KEY = Bytes.utf8("content");

    private final List<DhtEvent> news = new ArrayList<>();

    private static KadPeer peer(long number) {
        return new KadPeer(Town.id(number), List.of());
    }

    private static QueryTarget aim(int wanted) {
        return new LimitedProvidersTarget(KEY, wanted, Town.id(0), peer -> peer);
    }

    private boolean answers(QueryTarget aim, long node, long... providers) {
        List<KadPeer> named = LongStream.of(providers)
                .mapToObj(LimitedProvidersTargetTest::peer)
                .toList();
        KadMessage answer = new KadMessage(KadMessage.Type.GET_PROVIDERS, KEY, Optional.empty(), List.of(), named);
        return aim.onResponse(peer(node), answer, news::add);
    }

    @Test
    void a_provider_that_two_nodes_name_ends_the_search_and_a_liar_that_repeats_itself_does_not() {
        QueryTarget aim = aim(1);
        assertThat(answers(aim, 1, 100, 100, 101)).isFalse();
        assertThat(answers(aim, 1, 100)).isFalse();
        assertThat(answers(aim, 2, 7)).isFalse();
        assertThat(answers(aim, 3, 7)).isTrue();
        aim.flush(news::add);
        assertThat(news).containsExactly(new DhtEvent.Provider(peer(7)));
    }

    @Test
    void a_record_in_the_local_store_ends_the_search_at_once() {
        assertThat(answers(aim(1), 0, 7)).isTrue();
        assertThat(news).containsExactly(new DhtEvent.Provider(peer(7)));
    }

    @Test
    void nodes_fill_the_remaining_places_in_turns() {
        QueryTarget aim = aim(3);
        answers(aim, 1, 100, 101, 102, 103);
        answers(aim, 2, 7);
        aim.flush(news::add);
        assertThat(aim.outcome(List.of(), List.of(), 2))
                .isEqualTo(new DhtEvent.Done(List.of(peer(100), peer(7), peer(101)), 2));
        assertThat(news).hasSize(3);
    }
}
