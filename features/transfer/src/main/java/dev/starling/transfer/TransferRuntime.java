package dev.starling.transfer;

import dev.starling.internal.host.flow.ByteBudget;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.peer.Pending;
import dev.starling.peer.World;
import dev.starling.peer.protocol.ProtocolHost;

/** The threads, the clock and the memory of a transfer. They come from a peer, or from a world if the transfer has only a stream. */
interface TransferRuntime {
    <T> Pending<T> pending();

    void spawn(String name, Runnable body);

    long nowNs();

    /** Returns an empty lease for the large messages of a transfer. */
    ByteBudget.Lease lease();

    static TransferRuntime of(ProtocolHost host) {
        return new OfHost(host);
    }

    static TransferRuntime of(World world) {
        return new OfWorld(world);
    }

    record OfHost(ProtocolHost host) implements TransferRuntime {
        @Override
        public <T> Pending<T> pending() {
            return host.pending();
        }

        @Override
        public void spawn(String name, Runnable body) {
            host.spawn(name, body);
        }

        @Override
        public long nowNs() {
            return host.eventLoop().nowNs();
        }

        @Override
        public ByteBudget.Lease lease() {
            return TransferFraming.lease(host);
        }
    }

    record OfWorld(World world) implements TransferRuntime {
        @Override
        public <T> Pending<T> pending() {
            return world.pending();
        }

        @Override
        public void spawn(String name, Runnable body) {
            world.spawn(name, body);
        }

        @Override
        public long nowNs() {
            return world.elapsed().toNanos();
        }

        @Override
        public ByteBudget.Lease lease() {
            HeapBudgets budgets =
                    world.isSimulated() ? new HeapBudgets(HeapBudgets.SIMULATED_HEAP_BYTES) : HeapBudgets.PROCESS;
            return budgets.get(HeapBudgets.Use.MESSAGES).lease();
        }
    }
}
