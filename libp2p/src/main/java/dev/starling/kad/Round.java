package dev.starling.kad;

import dev.starling.kad.wire.KadMessage;
import dev.starling.kad.wire.KadPeer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Sends one request to each peer in a list, with limited concurrency, and waits for the responses. */
final class Round implements Stage, Asks.Asker {
    private final Member member;
    private final Function<KadPeer, Optional<KadMessage>> message;
    private final Search.Hearer hearer;
    private final Runnable ended;
    private final Deque<KadPeer> left;
    private final List<KadPeer> taken = new ArrayList<>();
    private int underWay;
    private boolean over;

    /**
     * Creates a batch that has not started yet.
     *
     * @param message returns the request for a peer, or empty to skip that peer
     */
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

    /** Does nothing. The batch waits for slow peers too, because a skipped peer would not get the record. */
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

    /** Returns the peers that have responded, in the order of their responses. */
    List<KadPeer> taken() {
        return taken;
    }
}
