package dev.starling.kad;

import dev.starling.kad.wire.KadMessage;
import dev.starling.kad.wire.KadPeer;

/** What a member of a Kademlia network wants done. */
public sealed interface KadOutput {
    /** Ask a peer. What comes of it is told by {@link KadInput.Answered} or {@link KadInput.Unanswered} with the same number, once. */
    record Ask(long number, KadPeer to, KadMessage question) implements KadOutput {}

    /** The answer to {@link KadInput.Asked}. */
    record Answer(long token, KadMessage answer) implements KadOutput {}

    /** There is no answer: the question has been taken and has none, or was refused. */
    record NoAnswer(long token, boolean refused) implements KadOutput {}

    /** What became of something that was wanted here. */
    record Tell(long quest, KadNews news) implements KadOutput {}

    /** Keep this beyond this life; {@link KadInput.Kept} brings it back in the next. */
    record Keep(Left left) implements KadOutput {}

    /** Something to be counted, lower case with dashes. */
    record Count(String name) implements KadOutput {}
}
