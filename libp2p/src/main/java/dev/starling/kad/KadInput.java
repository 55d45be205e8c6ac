package dev.starling.kad;

import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.kad.wire.KadMessage;
import dev.starling.kad.wire.KadPeer;
import java.util.List;
import java.util.Optional;

/** What happens to a member of a Kademlia network. */
public sealed interface KadInput {
    /** Where others reach this member. */
    record Reached(List<Multiaddr> addresses) implements KadInput {}

    /** Members that an earlier life has known, or that somebody trusted names: they are asked, and kept if they answer. */
    record Known(List<KadPeer> peers) implements KadInput {}

    /** What others had left with an earlier life, oldest first. It holds for as long as it would have. */
    record Kept(List<Left> left) implements KadInput {}

    /** A connected peer says that it serves. */
    record Serves(KadPeer peer, Optional<IpAddress> seenAt) implements KadInput {}

    /** A peer says that it serves no longer. */
    record ServesNoMore(KadPeer peer) implements KadInput {}

    /**
     * Somebody asks; the answer comes at once, as {@link KadOutput.Answer} or {@link KadOutput.NoAnswer} with the same token.
     *
     * @param named the peer that the question's key names, where the host knows more of it than the network does, as of who is connected
     */
    record Asked(long token, PeerId from, Optional<IpAddress> seenAt, KadMessage question, Optional<KadPeer> named)
            implements KadInput {}

    /**
     * What came of {@link KadOutput.Ask}.
     *
     * @param answer empty for a question without one that has been taken
     */
    record Answered(long ask, Optional<IpAddress> seenAt, Optional<KadMessage> answer) implements KadInput {}

    /** The peer was not reached, or did not answer in time or as it should. */
    record Unanswered(long ask) implements KadInput {}

    /** Somebody here wants something. */
    record Begin(long quest, KadWish wish) implements KadInput {}

    /** Nobody waits for it any more. */
    record GiveUp(long quest) implements KadInput {}

    /** What this member has said to have is no longer left anew. */
    record Withdraw(KadWish wish) implements KadInput {}

    /** The deadline has come. */
    record Tick() implements KadInput {}
}
