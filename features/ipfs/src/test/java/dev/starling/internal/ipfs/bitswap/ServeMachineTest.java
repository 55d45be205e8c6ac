package dev.starling.internal.ipfs.bitswap;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.Multihash;
import dev.starling.encoding.PeerId;
import dev.starling.internal.ipfs.bitswap.BitswapMessage.Entry;
import dev.starling.internal.ipfs.bitswap.BitswapMessage.Kind;
import dev.starling.internal.ipfs.bitswap.ServeMachine.Input;
import dev.starling.internal.ipfs.bitswap.ServeMachine.Output;
import dev.starling.testing.TestEnv;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ServeMachineTest {
    private static final PeerId ANN = PeerId.parse("12D3KooWBtg3aaRMjxwedh83aGiUkwSxDwUZkzuJcfaqUmo7R3pq");
    private static final PeerId BOB = PeerId.parse("QmbFMke1KXqnYyBBWxB74N4c5SBnJMVAiMNRcGu6x1AwQH");

    /** One job at a time, four wants for each peer, and a backlog of 100 bytes for each. */
    private final ServeMachine machine = new ServeMachine(new BitswapConfig(1, 1, 1, 1, 1, 1, 4, 1, 100, 1000));

    private final Deque<Output.Job> jobs = new ArrayDeque<>();
    private final List<PeerId> checked = new ArrayList<>();
    private int dropped;

    private void feed(Input input) {
        machine.handle(input, new TestEnv<Output>(0, output -> {
            switch (output) {
                case Output.Job job -> jobs.add(job);
                case Output.ResetIfStalled(PeerId peer) -> checked.add(peer);
                case Output.WantDropped ignored -> dropped++;
            }
        }));
    }

    private void send(PeerId peer, Kind kind, int... blocks) {
        feed(new Input.Wantlist(
                peer,
                Arrays.stream(blocks)
                        .mapToObj(n -> new Entry(WantMachineTest.cid(n), kind, n, true))
                        .toList(),
                false));
    }

    /** Ends the running job, and returns its blocks. */
    private List<Integer> finish(PeerId expected, int handled, boolean missing, int bytes) {
        Output.Job job = jobs.remove();
        assertThat(job.peer()).isEqualTo(expected);
        Set<Multihash> hashes =
                job.entries().stream().map(entry -> entry.cid().hash()).collect(Collectors.toSet());
        feed(new Input.JobDone(job.job(), handled, missing ? hashes : Set.of(), bytes));
        return job.entries().stream().map(Entry::priority).toList();
    }

    @Test
    void peers_are_served_in_turn_and_by_priority() {
        send(ANN, Kind.WANT_BLOCK, 1, 3, 2);
        send(BOB, Kind.WANT_BLOCK, 7);
        send(ANN, Kind.CANCEL, 2);
        assertThat(finish(ANN, 1, false, 10)).containsExactly(3, 2, 1);
        assertThat(finish(BOB, 1, false, 10)).containsExactly(7);
        assertThat(finish(ANN, 1, false, 10)).containsExactly(1);
        assertThat(jobs).isEmpty();
    }

    @Test
    void nothing_is_read_for_a_peer_whose_stream_is_full() {
        send(ANN, Kind.WANT_BLOCK, 1, 2);
        finish(ANN, 1, false, 100);
        assertThat(jobs).isEmpty();
        feed(new Input.Drained(ANN, 100));
        assertThat(finish(ANN, 1, false, 10)).containsExactly(1);
    }

    @Test
    void a_peer_that_waits_for_memory_causes_stalled_streams_to_be_reset_and_their_peers_excluded() {
        send(ANN, Kind.WANT_BLOCK, 1, 2);
        finish(ANN, 1, false, 1000);
        assertThat(checked).isEmpty();
        send(BOB, Kind.WANT_BLOCK, 7);
        assertThat(checked).containsExactly(ANN);
        assertThat(machine.deadlineNs()).isEqualTo(250_000_000);
        feed(new Input.Stalled(ANN));
        feed(new Input.Drained(ANN, 1000));
        assertThat(finish(BOB, 1, false, 600)).containsExactly(7);
        send(ANN, Kind.WANT_BLOCK, 3);
        assertThat(jobs).as("more than half of the memory is in use").isEmpty();
        feed(new Input.Drained(BOB, 600));
        assertThat(finish(ANN, 1, false, 10)).containsExactly(3);
    }

    @Test
    void the_stream_of_an_excluded_peer_is_not_reset_again() {
        send(ANN, Kind.WANT_BLOCK, 1);
        finish(ANN, 1, false, 10);
        feed(new Input.Stalled(ANN));
        send(ANN, Kind.WANT_BLOCK, 2);
        finish(ANN, 1, false, 1000);
        send(BOB, Kind.WANT_BLOCK, 7);
        assertThat(jobs).isEmpty();
        assertThat(checked).isEmpty();
    }

    @Test
    void a_full_wantlist_loses_wants_for_missing_blocks_first() {
        send(ANN, Kind.WANT_BLOCK, 1, 2, 3, 4, 5);
        assertThat(finish(ANN, 4, true, 0)).containsExactly(4, 3, 2, 1);
        send(ANN, Kind.WANT_BLOCK, 6);
        assertThat(finish(ANN, 1, false, 0)).containsExactly(6);
        assertThat(dropped).isEqualTo(2);
    }

    @Test
    void a_block_that_is_added_just_after_a_job_has_looked_for_it_is_served() {
        send(ANN, Kind.WANT_BLOCK, 1);
        feed(new Input.Added(List.of(WantMachineTest.cid(1).hash())));
        finish(ANN, 1, true, 0);

        assertThat(finish(ANN, 1, false, 10)).containsExactly(1);
    }

    @Test
    void a_missing_block_is_served_when_it_is_added_unless_the_peer_has_left() {
        for (PeerId peer : List.of(ANN, BOB)) {
            send(peer, Kind.WANT_BLOCK, 1);
            finish(peer, 1, true, 0);
        }
        feed(new Input.Disconnected(ANN));
        feed(new Input.Added(List.of(WantMachineTest.cid(1).hash())));
        assertThat(finish(BOB, 1, false, 0)).containsExactly(1);
        assertThat(jobs).isEmpty();
    }
}
