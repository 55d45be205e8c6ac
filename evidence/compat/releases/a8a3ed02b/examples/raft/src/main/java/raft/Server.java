package raft;

import static java.lang.Integer.parseInt;

import dev.starling.encoding.PeerId;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.World;
import dev.starling.rpc.RpcException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import raft.Messages.AppendRequest;
import raft.Messages.AppendResponse;
import raft.Messages.Entry;
import raft.Messages.VoteRequest;
import raft.Messages.VoteResponse;

/**
 * One of several Raft servers that replicate a {@link Counter}. It has no snapshots and no membership changes. Its monitor guards all state,
 * and is never held during a remote call.
 */
public final class Server {
    /** Receives the events of a server. */
    public interface Observer {
        void elected(int term);

        void applied(int index, String entry);

        /** Ends the process after a disk error. A supervisor starts it again. */
        void halt(IOException cause);
    }

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration TICK = Duration.ofMillis(50);
    private static final Duration BACKOFF = Duration.ofMillis(100);
    private static final long HEARTBEAT_MS = 500;
    private static final long ELECTION_TIMEOUT_MS = 2000;
    private static final int NO_VOTE = -1;

    private final World world;
    private final Peer peer;
    private final List<PeerId> members;
    private final int self;
    private final Observer observer;
    private final Journal journal;

    // The persistent state changes only through the journal.
    private final List<Entry> log = new ArrayList<>(List.of(new Entry(0, Counter.NO_OP)));
    private int term;
    private int votedFor = NO_VOTE;

    private final Counter counter = new Counter();
    private int commitIndex;
    private int votes;
    private long electionDeadlineMs;
    private boolean leader;
    private boolean halted;

    // Only a leader uses these.
    private final int[] nextIndex;
    private final int[] matchIndex;
    private final Map<Integer, Pending<String>> waitingClients = new TreeMap<>();
    private final List<BlockingQueue<Boolean>> wakeUps = new ArrayList<>();

    /** Recovers the state from the folder. All servers must have the same list of members, which includes themselves. */
    public Server(World world, Peer peer, List<PeerId> members, Path folder, Observer observer) throws IOException {
        this.world = world;
        this.peer = peer;
        this.members = members;
        this.observer = observer;
        self = members.indexOf(peer.peerId());
        nextIndex = new int[members.size()];
        matchIndex = new int[members.size()];
        journal = new Journal(folder, this::applyRecord);
        members.forEach(member -> wakeUps.add(world.newQueue(1)));
    }

    /** Starts as a follower, and does not block. */
    public void start() {
        resetElectionTimer();
        Messages.VOTE.serve(peer, members::contains, (request, call) ->
                onVoteRequest(VoteRequest.decode(request), members.indexOf(call.caller())).encode());
        Messages.APPEND.serve(peer, members::contains, (request, call) ->
                onAppendRequest(AppendRequest.decode(request)).encode());
        Messages.CLIENT.serve(peer, caller -> true, (command, call) ->
                submit(command).await(call.remaining()).orElse(Messages.RETRY));
        world.spawn("election", () -> {
            while (true) {
                world.sleep(TICK);
                startElectionIfDue();
            }
        });
        others().forEach(follower -> world.spawn("replicate", () -> replicate(follower)));
    }

    private synchronized void startElectionIfDue() {
        if (leader || nowMs() < electionDeadlineMs) {
            return;
        }
        resetElectionTimer();
        storeTerm(term + 1, self);
        votes = 1;
        VoteRequest request = new VoteRequest(term, lastIndex(), log.getLast().term());
        // The listener must not block, so a new task handles the response.
        others().forEach(voter -> Messages.VOTE
                .callAsync(peer, members.get(voter), request.encode(), CALL_TIMEOUT)
                .onValue(text -> world.spawn("count", () -> onVoteResponse(request, VoteResponse.decode(text)))));
    }

    private synchronized VoteResponse onVoteRequest(VoteRequest request, int candidate) {
        observeTerm(request.term());
        int lastTerm = log.getLast().term();
        boolean upToDate = request.lastLogTerm() > lastTerm
                || (request.lastLogTerm() == lastTerm && request.lastLogIndex() >= lastIndex());
        if (request.term() < term || !upToDate || (votedFor != NO_VOTE && votedFor != candidate)) {
            return new VoteResponse(term, false);
        }
        storeTerm(term, candidate);
        resetElectionTimer();
        return new VoteResponse(term, true);
    }

    private synchronized void onVoteResponse(VoteRequest request, VoteResponse response) {
        observeTerm(response.term());
        if (term != request.term() || leader || !response.granted()) {
            return;
        }
        votes++;
        if (votes > members.size() / 2) {
            leader = true;
            observer.elected(term);
            Arrays.fill(nextIndex, log.size());
            Arrays.fill(matchIndex, 0);
            propose(Counter.NO_OP);
        }
    }

    private void replicate(int follower) {
        while (true) {
            try {
                wakeUps.get(follower).poll(HEARTBEAT_MS, TimeUnit.MILLISECONDS);
                nextRequest(follower).ifPresent(request -> {
                    String text = Messages.APPEND.call(peer, members.get(follower), request.encode(), CALL_TIMEOUT);
                    onAppendResponse(follower, request, AppendResponse.decode(text));
                });
            } catch (PeerException | RpcException e) {
                world.sleep(BACKOFF);
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    private synchronized Optional<AppendRequest> nextRequest(int follower) {
        if (!leader) {
            return Optional.empty();
        }
        int previous = nextIndex[follower] - 1;
        List<Entry> entries = List.copyOf(log.subList(previous + 1, log.size()));
        return Optional.of(new AppendRequest(term, previous, log.get(previous).term(), commitIndex, entries));
    }

    private synchronized AppendResponse onAppendRequest(AppendRequest request) {
        observeTerm(request.term());
        if (request.term() < term) {
            return new AppendResponse(term, false, commitIndex);
        }
        resetElectionTimer();
        int index = request.prevLogIndex();
        if (!hasEntry(index, request.prevLogTerm())) {
            return new AppendResponse(term, false, commitIndex);
        }
        for (Entry entry : request.entries()) {
            index++;
            if (!hasEntry(index, entry.term())) {
                storeEntry(index, entry);
            }
        }
        commit(Math.min(index, request.leaderCommit()));
        return new AppendResponse(term, true, commitIndex);
    }

    private synchronized void onAppendResponse(int follower, AppendRequest request, AppendResponse response) {
        observeTerm(response.term());
        if (!leader || term != request.term()) {
            return;
        }
        if (!response.success()) {
            nextIndex[follower] = response.commitIndex() + 1;
            wakeUps.get(follower).offer(true);
            return;
        }
        matchIndex[follower] = request.prevLogIndex() + request.entries().size();
        nextIndex[follower] = matchIndex[follower] + 1;
        matchIndex[self] = lastIndex();
        int onMajority = Arrays.stream(matchIndex).sorted().toArray()[(members.size() - 1) / 2];
        // An entry of an earlier term can still be overwritten, even if a majority has it.
        if (log.get(onMajority).term() == term) {
            commit(onMajority);
        }
    }

    /** Reads also go through the log, because a leader may have been replaced without knowing it. */
    private synchronized Pending<String> submit(String command) {
        if (!Counter.CLIENT_COMMAND.matcher(command).matches()) {
            throw new RpcException("bad-command", command + " is invalid; send get or add:SESSION:SEQUENCE");
        }
        Pending<String> result = world.pending();
        if (leader) {
            propose(command);
            waitingClients.put(lastIndex(), result);
        } else {
            result.complete(Messages.RETRY);
        }
        return result;
    }

    private void propose(String command) {
        storeEntry(log.size(), new Entry(term, command));
        wakeUps.forEach(queue -> queue.offer(true));
    }

    private void commit(int upToIndex) {
        while (commitIndex < upToIndex) {
            Entry entry = log.get(++commitIndex);
            observer.applied(commitIndex, entry.encode());
            int result = counter.apply(entry.command());
            Pending<String> client = waitingClients.remove(commitIndex);
            if (client != null) {
                client.complete(Integer.toString(result));
            }
        }
    }

    /** Becomes a follower if another server has a later term. */
    private void observeTerm(int otherTerm) {
        requireRunning();
        if (otherTerm <= term) {
            return;
        }
        if (leader) {
            resetElectionTimer();
        }
        leader = false;
        waitingClients.values().forEach(client -> client.complete(Messages.RETRY));
        waitingClients.clear();
        storeTerm(otherTerm, NO_VOTE);
    }

    private void storeTerm(int newTerm, int candidate) {
        store("term " + newTerm + " " + candidate);
    }

    /** Replaces the log from this index on. */
    private void storeEntry(int index, Entry entry) {
        store("entry " + index + " " + entry.encode());
    }

    private void store(String record) {
        requireRunning();
        try {
            journal.append(record);
        } catch (IOException e) {
            halted = true;
            observer.halt(e);
        }
        requireRunning();
        applyRecord(record);
    }

    private void applyRecord(String record) {
        String[] fields = record.split(" ");
        if (fields[0].equals("term")) {
            term = parseInt(fields[1]);
            votedFor = parseInt(fields[2]);
        } else {
            log.subList(parseInt(fields[1]), log.size()).clear();
            log.add(new Entry(parseInt(fields[2]), fields[3]));
        }
    }

    private void requireRunning() {
        if (halted) {
            throw new RpcException("halted", "the disk has failed");
        }
    }

    private void resetElectionTimer() {
        electionDeadlineMs = nowMs() + ELECTION_TIMEOUT_MS + world.random().nextLong(ELECTION_TIMEOUT_MS);
    }

    private IntStream others() {
        return IntStream.range(0, members.size()).filter(member -> member != self);
    }

    private boolean hasEntry(int index, int entryTerm) {
        return index <= lastIndex() && log.get(index).term() == entryTerm;
    }

    private int lastIndex() {
        return log.size() - 1;
    }

    private long nowMs() {
        return world.elapsed().toMillis();
    }
}
