package dev.starling.sim.link;

import dev.starling.peer.link.Dialing;
import dev.starling.sim.time.SimEvent;
import dev.starling.sim.time.VirtualTime;

/** Opens a NAT mapping by sending a dummy datagram every 100 ms, until it is cancelled or ten seconds have passed. */
final class SimUdpPunch implements Dialing {
    private static final long GAP_NS = 100_000_000L;
    private static final int COUNT = 100;

    private final VirtualTime time;
    private final SimEvent datagram;
    private int left = COUNT;

    SimUdpPunch(VirtualTime time, SimEvent datagram) {
        this.time = time;
        this.datagram = datagram;
        time.soon(this::next);
    }

    private void next() {
        if (left-- > 0) {
            datagram.fire();
            time.schedule(time.nowNs() + GAP_NS, this::next);
        }
    }

    @Override
    public void cancel() {
        left = 0;
    }
}
