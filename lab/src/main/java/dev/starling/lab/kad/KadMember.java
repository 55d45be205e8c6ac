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
 * A member of a Kademlia network as one of a crowd: the machine that ships, between messages to numbered peers. Whoever is silent for five
 * seconds does not answer, as with a host's connections.
 */
final class KadMember implements Machine<OverlayInput<KadFrame, KadInput>, OverlayOutput<KadFrame, KadOutput.Tell>> {
    private static final long SILENCE_NS = 5_000_000_000L;

    private record Asker(int peer, long number) {}

    private final Map<PeerId, Integer> numbers;
    private final KadPeer[] peers;
    /** Whom it tells of in place of the truth; nobody for an honest member. */
    private final List<KadPeer> gang;

    private final KadMachine machine;
    /** Questions without an answer so far and when they are given up, in this order. */
    private final Map<Long, Long> open = new LinkedHashMap<>();

    private Asker asker = new Asker(0, 0);

    KadMember(KadPeer self, Map<PeerId, Integer> numbers, KadPeer[] peers, KadConfig config, List<KadPeer> gang) {
        this.numbers = numbers;
        this.peers = peers;
        this.gang = gang;
        machine = new KadMachine(self.id(), config, Validators.DEFAULT, address -> true, ip -> true);
    }

    /** Lives through what was before the crowd began. */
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
                // Whoever asks is connected with us now, and says that it serves.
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

    /** Takes everything, keeps nothing, and knows its friends only. */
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
                // Whoever is made up is as silent as whoever is dead.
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
