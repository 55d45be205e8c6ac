package dev.starling.internal.groups;

import static dev.starling.internal.core.util.Nanos.MS;

import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.internal.srp.SrpCodec;
import dev.starling.internal.srp.SrpCommand;
import dev.starling.internal.srp.SrpEvent;
import dev.starling.internal.srp.SrpMachine;
import dev.starling.peer.PeerStore;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * A machine decorator that sends a cache summary only after the packets that it covers are durable. A summary proves to a
 * publisher that this peer holds its message, so a peer with a store confirms nothing that a crash could lose
 * (docs/protocol/srp.md §14). While the store cannot write, summaries are dropped.
 */
final class DurableSummaries implements Machine<DatagramInput<SrpCommand>, DatagramOutput<SrpEvent>> {
    /** Further summaries are dropped, and their requests are repeated as after a loss. */
    private static final int HELD_MAX = 1024;

    /** The store answers on its own thread, which cannot give the machine an input. */
    private static final long POLL_NS = 2 * MS;

    /** One request to make the store durable. */
    private static final class Commit {
        /** Null until the store has answered. */
        volatile @Nullable Boolean durable;
    }

    private record Held(DatagramOutput<SrpEvent> send, Commit commit) {}

    private final SrpMachine inner;
    private final PeerStore store;
    private final Deque<Held> held = new ArrayDeque<>(0);
    /** The commit that covers all stored packets, or null if there is none. */
    private @Nullable Commit covering;

    private long pollNs = Env.NEVER;

    DurableSummaries(SrpMachine inner, PeerStore store) {
        this.inner = inner;
        this.store = store;
    }

    @Override
    public void handle(DatagramInput<SrpCommand> input, Env<? super DatagramOutput<SrpEvent>> env) {
        if (!(input instanceof DatagramInput.Tick) || env.nowNs() < pollNs || env.nowNs() >= inner.deadlineNs()) {
            inner.handle(input, env.<DatagramOutput<SrpEvent>>as(output -> filter(output, env)));
        }
        release(env);
        pollNs = held.isEmpty() ? Env.NEVER : env.nowNs() + POLL_NS;
    }

    private void filter(DatagramOutput<SrpEvent> output, Env<? super DatagramOutput<SrpEvent>> env) {
        if (output instanceof DatagramOutput.Notify<SrpEvent> notify && notify.event() instanceof SrpEvent.Stored) {
            covering = null;
        }
        if (!(output instanceof DatagramOutput.Send<SrpEvent> send) || !SrpCodec.isSummary(send.data())) {
            env.out(output);
        } else if (held.size() < HELD_MAX) {
            held.add(new Held(output, commit()));
            release(env);
        }
    }

    private void release(Env<? super DatagramOutput<SrpEvent>> env) {
        while (!held.isEmpty() && held.element().commit().durable != null) {
            Held next = held.remove();
            if (Boolean.TRUE.equals(next.commit().durable)) {
                env.out(next.send());
            }
        }
    }

    private Commit commit() {
        Commit commit = covering;
        if (commit == null || Boolean.FALSE.equals(commit.durable)) {
            Commit requested = new Commit();
            store.whenDurable(durable -> requested.durable = durable);
            covering = requested;
            return requested;
        }
        return commit;
    }

    @Override
    public long deadlineNs() {
        return Math.min(pollNs, inner.deadlineNs());
    }
}
