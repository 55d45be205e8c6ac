package dev.starling.lab.kad;

import dev.starling.config.KadConfig;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.overlay.OverlayInput;
import dev.starling.internal.core.overlay.OverlayOutput;
import dev.starling.internal.libp2p.kad.KadInput;
import dev.starling.internal.libp2p.kad.KadMachine;
import dev.starling.internal.libp2p.kad.KadOutput;
import dev.starling.internal.libp2p.kad.value.Validators;
import dev.starling.internal.libp2p.kad.wire.KadMessage;
import dev.starling.libp2p.KadPeer;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Adapts the production {@link KadMachine} to a simulated network of numbered peers. A request times out after five
 * seconds, as it does on a real host.
 */
final class SimulatedKadNode
        implements Machine<OverlayInput<KadFrame, KadInput>, OverlayOutput<KadFrame, KadOutput.Tell>> {
    private static final long REQUEST_TIMEOUT_NS = 5_000_000_000L;

    private record Requester(int peer, long number) {}

    private final Map<PeerId, Integer> numbers;
    private final KadPeer[] peers;
    /** The colluding peers that a malicious node returns instead of the closest ones; empty for an honest node. */
    private final List<KadPeer> colluders;

    private final KadMachine machine;
    /** The deadlines of the requests in flight, earliest first. */
    private final Map<Long, Long> inFlight = new LinkedHashMap<>();

    private Requester requester = new Requester(0, 0);

    SimulatedKadNode(
            KadPeer self, Map<PeerId, Integer> numbers, KadPeer[] peers, KadConfig config, List<KadPeer> colluders) {
        this.numbers = numbers;
        this.peers = peers;
        this.colluders = colluders;
        machine = new KadMachine(self.id(), config, Validators.DEFAULT, address -> true, ip -> true);
    }

    /** Simulates this node's history before the start of the run. */
    void simulateHistory(KadWarmUp past, KadPeer self, long fromNs, long untilNs) {
        past.simulate(machine, self, fromNs, untilNs);
    }

    @Override
    public long deadlineNs() {
        return inFlight.isEmpty()
                ? machine.deadlineNs()
                : Math.min(machine.deadlineNs(), inFlight.values().iterator().next());
    }

    @Override
    public void handle(
            OverlayInput<KadFrame, KadInput> input, Env<? super OverlayOutput<KadFrame, KadOutput.Tell>> env) {
        switch (input) {
            case OverlayInput.Command<KadFrame, KadInput>(KadInput command) -> feed(command, env);
            case OverlayInput.Received<KadFrame, KadInput>(int from, KadFrame frame) -> received(from, frame, env);
            case OverlayInput.Tick<KadFrame, KadInput>() -> {
                expireRequests(env);
                feed(new KadInput.Tick(), env);
            }
            case OverlayInput.LinkUp<KadFrame, KadInput> _, OverlayInput.LinkDown<KadFrame, KadInput> _ -> {}
        }
    }

    private void expireRequests(Env<? super OverlayOutput<KadFrame, KadOutput.Tell>> env) {
        while (!inFlight.isEmpty()) {
            Iterator<Map.Entry<Long, Long>> entries = inFlight.entrySet().iterator();
            Map.Entry<Long, Long> first = entries.next();
            if (first.getValue() > env.nowNs()) {
                return;
            }
            entries.remove();
            feed(new KadInput.Unanswered(first.getKey()), env);
        }
    }

    private void received(int from, KadFrame frame, Env<? super OverlayOutput<KadFrame, KadOutput.Tell>> env) {
        switch (frame) {
            case KadFrame.Question(long number, KadMessage question) -> {
                if (colluders.isEmpty()) {
                    requester = new Requester(from, number);
                    feed(new KadInput.Asked(0, peers[from].id(), Optional.empty(), question, Optional.empty()), env);
                } else {
                    respondMaliciously(from, number, question, env);
                }
                // The requester is now connected and announces that it runs in server mode.
                feed(new KadInput.Serves(peers[from], Optional.empty()), env);
            }
            case KadFrame.Answer(long number, KadMessage answer) -> {
                if (inFlight.remove(number) != null) {
                    feed(new KadInput.Answered(number, Optional.empty(), Optional.of(answer)), env);
                }
            }
            case KadFrame.NoAnswer(long number, boolean refused) -> {
                if (inFlight.remove(number) != null) {
                    feed(
                            refused
                                    ? new KadInput.Unanswered(number)
                                    : new KadInput.Answered(number, Optional.empty(), Optional.empty()),
                            env);
                }
            }
        }
    }

    /** Responds as a malicious node, which accepts every request, stores nothing and returns only its colluders. */
    private void respondMaliciously(
            int to, long number, KadMessage question, Env<? super OverlayOutput<KadFrame, KadOutput.Tell>> env) {
        env.out(new OverlayOutput.Send<>(
                to,
                question.type() == KadMessage.Type.ADD_PROVIDER
                        ? new KadFrame.NoAnswer(number, false)
                        : new KadFrame.Answer(
                                number,
                                new KadMessage(
                                        question.type(), question.key(), Optional.empty(), colluders, List.of()))));
    }

    private void feed(KadInput input, Env<? super OverlayOutput<KadFrame, KadOutput.Tell>> env) {
        machine.handle(input, env.as(output -> out(output, env)));
    }

    private void out(KadOutput output, Env<? super OverlayOutput<KadFrame, KadOutput.Tell>> env) {
        switch (output) {
            case KadOutput.Ask(long number, KadPeer to, KadMessage question) -> {
                inFlight.put(number, env.nowNs() + REQUEST_TIMEOUT_NS);
                Integer peer = numbers.get(to.id());
                // A request to a nonexistent peer times out like one to a dead peer.
                if (peer != null) {
                    env.out(new OverlayOutput.Send<>(peer, new KadFrame.Question(number, question)));
                }
            }
            case KadOutput.Answer(long token, KadMessage answer) ->
                env.out(new OverlayOutput.Send<>(requester.peer, new KadFrame.Answer(requester.number, answer)));
            case KadOutput.NoAnswer(long token, boolean refused) ->
                env.out(new OverlayOutput.Send<>(requester.peer, new KadFrame.NoAnswer(requester.number, refused)));
            case KadOutput.Tell tell -> env.out(new OverlayOutput.Notify<>(tell));
            case KadOutput.Keep _, KadOutput.Count _ -> {}
        }
    }
}
