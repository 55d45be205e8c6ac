package dev.starling.internal.libp2p.kad;

import dev.starling.internal.libp2p.kad.wire.KadMessage;
import dev.starling.libp2p.DhtEvent;
import dev.starling.libp2p.KadPeer;

/** An output of a {@link KadMachine}. */
public sealed interface KadOutput {
    /**
     * Sends a request to a peer. The driver reports the outcome once, as {@link KadInput.Answered} or
     * {@link KadInput.Unanswered} with the same number.
     */
    record Ask(long number, KadPeer to, KadMessage question) implements KadOutput {}

    /** The response to a {@link KadInput.Asked}. */
    record Answer(long token, KadMessage answer) implements KadOutput {}

    /** An inbound request gets no response, because it was rejected or its type has no response. */
    record NoAnswer(long token, boolean refused) implements KadOutput {}

    /** Reports an event of one of the application's queries. */
    record Tell(long quest, DhtEvent news) implements KadOutput {}

    /** Persists a record. The driver restores it with {@link KadInput.Kept} in the next process run. */
    record Keep(Left left) implements KadOutput {}

    /** Increments a counter, whose name is in lower case with dashes. */
    record Count(String name) implements KadOutput {}
}
