package dev.starling.kad;

import dev.starling.kad.wire.KadMessage;
import dev.starling.kad.wire.KadPeer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Tells each of some peers something, a few at once, and waits for their answers. */
final class Round implements Stage, Asks.Asker {
    private final Member member;
    private final Function<KadPeer, Optional<KadMessage>> message;
    private final Search.Hearer hearer;
    private final Runnable ended;
    private final Deque<KadPeer> left;
    private final List<KadPeer> taken = new ArrayList<>();
    private int underWay;
    private boolean over;

    /** @param message what a peer is told; empty where it is passed over */
    Round(
            Member member,
            List<KadPeer> peers,
            Function<KadPeer, Optional<KadMessage>> message,
            Search.Hearer hearer,
            Runnable ended) {
        this.member = member;
        this.message = message;
        this.hearer = hearer;
        this.ended = ended;
        left = new ArrayDeque<>(peers);
    }

    void begin() {
        while (!left.isEmpty() && underWay < member.config().search().atOnce()) {
            KadPeer peer = left.remove();
            message.apply(peer).ifPresent(question -> {
                underWay++;
                member.ask(peer, question, this);
            });
        }
        if (underWay == 0 && left.isEmpty()) {
            end();
        }
    }

    private void end() {
        if (!over) {
            over = true;
            ended.run();
        }
    }

    @Override
    public void answered(KadPeer peer, Optional<KadMessage> answer) {
        if (over) {
            return;
        }
        taken.add(peer);
        underWay--;
        if (answer.isPresent() && hearer.heard(peer, answer.get(), 0)) {
            end();
        } else {
            begin();
        }
    }

    /** All are waited for: whoever is left out does not have it. */
    @Override
    public void slow(KadPeer peer) {}

    @Override
    public void failed(KadPeer peer) {
        if (!over) {
            underWay--;
            begin();
        }
    }

    @Override
    public void stop() {
        end();
    }

    /** Those who have answered, in the order in which they did. */
    List<KadPeer> taken() {
        return taken;
    }
}
