package commit;

import dev.starling.encoding.PeerId;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.rpc.RpcException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Moves money between banks by two-phase commit with presumed abort: a transaction that is neither in progress nor in the journal has
 * aborted. The journal is never compacted. The monitor guards all state, and is never held during a remote call.
 */
public final class Coordinator {
    /** A transaction's id and its outcome. */
    public record Receipt(long id, Outcome outcome) {}

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final long IDS_PER_RESERVATION = 1000;

    private final Peer peer;
    private final Journal journal;
    private final Set<Long> inProgress = new HashSet<>();
    private final Set<Long> committed = new HashSet<>();
    private long lastReservedId;
    private long lastId;

    /** Recovers the decisions from the folder. After a disk error, {@code halt} must end the process. */
    public Coordinator(Peer peer, Path folder, Consumer<IOException> halt) throws IOException {
        this.peer = peer;
        journal = new Journal(folder, this::apply, halt);
        lastId = lastReservedId;
    }

    /** Responds to the inquiries of these banks, and does not block. */
    public void start(List<PeerId> banks) {
        Protocol.INQUIRE.serve(peer, banks::contains, (id, call) -> outcome(Long.parseLong(id)).name());
    }

    /** Blocks until the transfer is decided. The banks apply it later. A negative amount moves in the opposite direction. */
    public Receipt transfer(PeerId from, PeerId to, int amount) {
        if (from.equals(to)) {
            throw new IllegalArgumentException("a transfer needs two different banks, but both are " + from);
        }
        long id = begin();
        Outcome outcome = decide(id, prepare(from, id, -(long) amount) && prepare(to, id, amount));
        for (PeerId bank : List.of(from, to)) {
            // A bank that misses this message inquires later.
            Protocol.DECIDE.callAsync(peer, bank, id + " " + outcome, TIMEOUT);
        }
        return new Receipt(id, outcome);
    }

    private synchronized long begin() {
        if (lastId == lastReservedId) {
            journal.append("reserve " + (lastReservedId + IDS_PER_RESERVATION));
        }
        inProgress.add(++lastId);
        return lastId;
    }

    private boolean prepare(PeerId bank, long id, long amount) {
        try {
            return Boolean.parseBoolean(Protocol.PREPARE.call(peer, bank, id + " " + amount, TIMEOUT));
        } catch (PeerException | RpcException noVote) {
            return false;
        }
    }

    private synchronized Outcome decide(long id, boolean allPrepared) {
        if (allPrepared) {
            journal.append("commit " + id);
        }
        inProgress.remove(id);
        return outcome(id);
    }

    private synchronized Outcome outcome(long id) {
        if (inProgress.contains(id)) {
            return Outcome.UNDECIDED;
        }
        return committed.contains(id) ? Outcome.COMMITTED : Outcome.ABORTED;
    }

    private void apply(String record) {
        String[] fields = record.split(" ");
        long id = Long.parseLong(fields[1]);
        if (fields[0].equals("reserve")) {
            lastReservedId = id;
        } else {
            committed.add(id);
        }
    }
}
