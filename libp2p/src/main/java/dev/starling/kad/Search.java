package dev.starling.kad;

import dev.starling.core.Bytes;
import dev.starling.kad.search.Lookup;
import dev.starling.kad.wire.KadKey;
import dev.starling.kad.wire.KadMessage;
import dev.starling.kad.wire.KadPeer;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The lookup stage of a query. It drives a {@link Lookup}, sends the same request to each peer and passes the responses
 * to a handler.
 */
final class Search implements Stage, Asks.Asker {
    /** The callback for the responses of a stage. */
    @FunctionalInterface
    interface Hearer {
        /** Handles a response, and returns true if the stage can stop. */
        boolean heard(KadPeer from, KadMessage answer, int depth);
    }

    private final Member member;
    private final KadMessage question;
    private final Hearer hearer;
    private final Runnable ended;
    private final Lookup<KadPeer> lookup;
    private boolean over;

    Search(Member member, KadMessage question, Hearer hearer, Runnable ended) {
        this.member = member;
        this.question = question;
        this.hearer = hearer;
        this.ended = ended;
        KadConfig.Search config = member.config().search();
        lookup = new Lookup<>(
                KadKey.of(question.key()),
                member.config().closest(),
                config.atOnce(),
                config.paths(),
                config.asksMax(),
                KadPeer::key,
                (one, other) -> Collections.disjoint(one.addresses(), other.addresses()));
    }

    /** Creates a FIND_NODE lookup that only finds the peers closest to a key. */
    static Search of(Member member, Bytes key, Runnable ended) {
        return new Search(
                member, KadMessage.about(KadMessage.Type.FIND_NODE, key), (from, answer, depth) -> false, ended);
    }

    void begin(List<KadPeer> known) {
        lookup.begin(known);
        goOn();
    }

    private void goOn() {
        for (KadPeer peer : lookup.next()) {
            member.ask(peer, question, this);
        }
        if (lookup.isOver() && !over) {
            over = true;
            ended.run();
        }
    }

    @Override
    public void answered(KadPeer peer, Optional<KadMessage> answer) {
        if (over) {
            return;
        }
        List<KadPeer> closer = answer.map(KadMessage::closer).orElse(List.of());
        lookup.answered(peer, member.usable(closer));
        if (answer.isPresent() && hearer.heard(peer, answer.get(), lookup.depth(peer))) {
            lookup.stop();
        }
        goOn();
    }

    @Override
    public void slow(KadPeer peer) {
        lookup.slow(peer);
        goOn();
    }

    @Override
    public void failed(KadPeer peer) {
        lookup.failed(peer);
        goOn();
    }

    @Override
    public void stop() {
        lookup.stop();
        goOn();
    }

    KadKey target() {
        return lookup.target();
    }

    /** Returns the closest peers that have responded. */
    List<KadPeer> closest() {
        return lookup.closest();
    }

    int asked() {
        return lookup.asked();
    }
}
