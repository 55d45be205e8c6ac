package dev.starling.lab.kad;

import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.core.OverlayInput;
import dev.starling.core.OverlayOutput;
import dev.starling.encoding.PeerId;
import dev.starling.kad.KadConfig;
import dev.starling.kad.KadInput;
import dev.starling.kad.KadMachine;
import dev.starling.kad.KadOutput;
import dev.starling.kad.value.Validators;
import dev.starling.kad.wire.KadMessage;
import dev.starling.kad.wire.KadPeer;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Adapts the production {@link KadMachine} to a simulated network of numbered peers. A request times out after five
 * seconds, as it does on a real host.
 */
final class KadMember implements Machine<OverlayInput<KadFrame, KadInput>, OverlayOutput<KadFrame, KadOutput.Tell>> {
    private static final long SILENCE_NS = 5_000_000_000L;

    private record Asker(int peer, long number) {}

    private final Map<PeerId, Integer> numbers;
    private final KadPeer[] peers;
    /** The colluding peers that a malicious node returns instead of the closest ones; empty for an honest node. */
    private final List<KadPeer> gang;

    private final KadMachine machine;
    /** The deadlines of the requests in flight, earliest first. */
    private final Map<Long, Long> open = new LinkedHashMap<>();

    private Asker asker = new Asker(0, 0);

    KadMember(KadPeer self, Map<PeerId, Integer> numbers, KadPeer[] peers, KadConfig config, List<KadPeer> gang) {
        this.numbers = numbers;
        this.peers = peers;
        this.gang = gang;
        machine = new KadMachine(self.id(), config, Validators.DEFAULT, address -> true, ip -> true);
    }

    /** Simulates this node's history before the start of the run. */
    void live(Past past, KadPeer self, long fromNs, long untilNs) {
        past.live(machine, self, fromNs, untilNs);
    }

    @Override
    public long deadlineNs() {
        return open.isEmpty()
                ? machine.deadlineNs()
                : Math.min(machine.deadlineNs(), open.values().iterator().next());
    }

    @Override
    public void handle(
            OverlayInput<KadFrame, KadInput> input, Env<? super OverlayOutput<KadFrame, KadOutput.Tell>> env) {
        switch (input) {
            case OverlayInput.Command<KadFrame, KadInput>(KadInput command) -> give(command, env);
            case OverlayInput.Received<KadFrame, KadInput>(int from, KadFrame frame) -> received(from, frame, env);
            case OverlayInput.Tick<KadFrame, KadInput>() -> {
                giveUp(env);
                give(new KadInput.Tick(), env);
            }
            case OverlayInput.LinkUp<KadFrame, KadInput> _, OverlayInput.LinkDown<KadFrame, KadInput> _ -> {}
        }
    }

    private void giveUp(Env<? super OverlayOutput<KadFrame, KadOutput.Tell>> env) {
        while (!open.isEmpty()) {
            Iterator<Map.Entry<Long, Long>> entries = open.entrySet().iterator();
            Map.Entry<Long, Long> first = entries.next();
            if (first.getValue() > env.nowNs()) {
                return;
            }
            entries.remove();
            give(new KadInput.Unanswered(first.getKey()), env);
        }
    }

    private void received(int from, KadFrame frame, Env<? super OverlayOutput<KadFrame, KadOutput.Tell>> env) {
        switch (frame) {
            case KadFrame.Question(long number, KadMessage question) -> {
                if (gang.isEmpty()) {
                    asker = new Asker(from, number);
                    give(new KadInput.Asked(0, peers[from].id(), Optional.empty(), question, Optional.empty()), env);
                } else {
                    lie(from, number, question, env);
                }
                // The requester is now connected and announces that it runs in server mode.
                give(new KadInput.Serves(peers[from], Optional.empty()), env);
            }
            case KadFrame.Answer(long number, KadMessage answer) -> {
                if (open.remove(number) != null) {
                    give(new KadInput.Answered(number, Optional.empty(), Optional.of(answer)), env);
                }
            }
            case KadFrame.NoAnswer(long number, boolean refused) -> {
                if (open.remove(number) != null) {
                    give(
                            refused
                                    ? new KadInput.Unanswered(number)
                                    : new KadInput.Answered(number, Optional.empty(), Optional.empty()),
                            env);
                }
            }
        }
    }

    /** Responds as a malicious node, which accepts every request, stores nothing and returns only its colluders. */
    private void lie(
            int to, long number, KadMessage question, Env<? super OverlayOutput<KadFrame, KadOutput.Tell>> env) {
        env.out(new OverlayOutput.Send<>(
                to,
                question.type() == KadMessage.Type.ADD_PROVIDER
                        ? new KadFrame.NoAnswer(number, false)
                        : new KadFrame.Answer(
                                number,
                                new KadMessage(question.type(), question.key(), Optional.empty(), gang, List.of()))));
    }

    private void give(KadInput input, Env<? super OverlayOutput<KadFrame, KadOutput.Tell>> env) {
        machine.handle(input, env.as(output -> out(output, env)));
    }

    private void out(KadOutput output, Env<? super OverlayOutput<KadFrame, KadOutput.Tell>> env) {
        switch (output) {
            case KadOutput.Ask(long number, KadPeer to, KadMessage question) -> {
                open.put(number, env.nowNs() + SILENCE_NS);
                Integer peer = numbers.get(to.id());
                // A request to a nonexistent peer times out like one to a dead peer.
                if (peer != null) {
                    env.out(new OverlayOutput.Send<>(peer, new KadFrame.Question(number, question)));
                }
            }
            case KadOutput.Answer(long token, KadMessage answer) ->
                env.out(new OverlayOutput.Send<>(asker.peer, new KadFrame.Answer(asker.number, answer)));
            case KadOutput.NoAnswer(long token, boolean refused) ->
                env.out(new OverlayOutput.Send<>(asker.peer, new KadFrame.NoAnswer(asker.number, refused)));
            case KadOutput.Tell tell -> env.out(new OverlayOutput.Notify<>(tell));
            case KadOutput.Keep _, KadOutput.Count _ -> {}
        }
    }
}
