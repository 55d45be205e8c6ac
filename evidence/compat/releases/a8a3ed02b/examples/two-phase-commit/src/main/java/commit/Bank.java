package commit;

import dev.starling.encoding.PeerId;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import dev.starling.rpc.RpcException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** A participant with one account, which cannot be overdrawn. The monitor guards all state, and is never held during a remote call. */
public final class Bank {
    /** The balance of a new account. */
    public static final long OPENING_BALANCE = 100;

    /** Receives each decision that a bank has applied, also during recovery. */
    public interface Observer {
        void resolved(long id, Outcome outcome, long balance);
    }

    private record Prepared(long amount, Duration since) {}

    private static final Duration INQUIRY_INTERVAL = Duration.ofSeconds(2);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final World world;
    private final Observer observer;
    private final Journal journal;
    private final Map<Long, Prepared> prepared = new TreeMap<>();
    private final Map<Long, Outcome> resolved = new TreeMap<>();
    private long balance = OPENING_BALANCE;

    /** Recovers the account from the folder. After a disk error, {@code halt} must end the process. */
    public Bank(World world, Path folder, Observer observer, Consumer<IOException> halt) throws IOException {
        this.world = world;
        this.observer = observer;
        journal = new Journal(folder, this::apply, halt);
    }

    /** Serves this coordinator, and does not block. */
    public void start(Peer peer, PeerId coordinator) {
        Protocol.PREPARE.serve(peer, coordinator::equals, (request, call) -> {
            String[] fields = request.split(" ");
            return Boolean.toString(prepare(Long.parseLong(fields[0]), Long.parseLong(fields[1])));
        });
        Protocol.DECIDE.serve(peer, coordinator::equals, (request, call) -> {
            String[] fields = request.split(" ");
            resolve(Long.parseLong(fields[0]), Outcome.valueOf(fields[1]));
            return "done";
        });
        world.spawn("inquire", () -> {
            while (true) {
                world.sleep(INQUIRY_INTERVAL);
                inDoubtFor(INQUIRY_INTERVAL).forEach(id -> resolve(id, inquire(peer, coordinator, id)));
            }
        });
    }

    /** Returns the balance after the committed transactions. */
    public synchronized long balance() {
        return balance;
    }

    /** Returns whether this bank has applied a transaction. */
    public synchronized boolean hasCommitted(long id) {
        return resolved.get(id) == Outcome.COMMITTED;
    }

    /** Returns the prepared transactions whose outcome this bank does not know yet. */
    public synchronized List<Long> inDoubt() {
        return List.copyOf(prepared.keySet());
    }

    private synchronized List<Long> inDoubtFor(Duration time) {
        Duration latest = world.elapsed().minus(time);
        return prepared.keySet().stream()
                .filter(id -> prepared.get(id).since().compareTo(latest) <= 0)
                .toList();
    }

    /** A vote for a transaction is a promise to commit it on request, so its money stays reserved. */
    private synchronized boolean prepare(long id, long amount) {
        long debits = prepared.values().stream()
                .mapToLong(other -> Math.min(0, other.amount()))
                .sum();
        if (!prepared.containsKey(id) && !resolved.containsKey(id) && balance + debits + amount >= 0) {
            journal.append("prepare " + id + " " + amount);
        }
        return prepared.containsKey(id);
    }

    private Outcome inquire(Peer peer, PeerId coordinator, long id) {
        try {
            return Outcome.valueOf(Protocol.INQUIRE.call(peer, coordinator, Long.toString(id), TIMEOUT));
        } catch (PeerException | RpcException noResponse) {
            return Outcome.UNDECIDED;
        }
    }

    private synchronized void resolve(long id, Outcome outcome) {
        if (outcome != Outcome.UNDECIDED && prepared.containsKey(id)) {
            journal.append("resolve " + id + " " + outcome);
        }
    }

    private void apply(String record) {
        String[] fields = record.split(" ");
        long id = Long.parseLong(fields[1]);
        if (fields[0].equals("prepare")) {
            prepared.put(id, new Prepared(Long.parseLong(fields[2]), world.elapsed()));
            return;
        }
        Outcome outcome = Outcome.valueOf(fields[2]);
        long amount = prepared.remove(id).amount();
        if (outcome == Outcome.COMMITTED) {
            balance += amount;
        }
        resolved.put(id, outcome);
        observer.resolved(id, outcome, balance);
    }
}
