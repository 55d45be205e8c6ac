package dev.starling.testbed;

import dev.starling.peer.Peer;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;

/** One peer of the main job, with its bank. */
class JobMember {
    final int number;
    final Peer peer;
    final BankPeer bank;
    final AtomicInteger received = new AtomicInteger();

    /** @param ordered whether the bank's channels deliver in order */
    JobMember(MainJob job, int number, Peer peer, boolean ordered) {
        this.number = number;
        this.peer = peer;
        bank = new BankPeer(
                new BankPeer.Setting(job.world, job.clock, job.traces, job.settings),
                peer.label(),
                ordered,
                new SplittableRandom(job.settings.seed() * 31 + number));
    }

    void close() {
        bank.close();
        peer.close();
    }
}
