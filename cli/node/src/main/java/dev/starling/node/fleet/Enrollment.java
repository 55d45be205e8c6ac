package dev.starling.node.fleet;

import dev.starling.core.Bytes;
import dev.starling.peer.PeerException;
import dev.starling.reach.Ticket;
import java.util.Base64;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * The dialogue with which a machine joins a fleet. In each round, both sides pass a text to {@code swap}, which blocks until it has the
 * other side's. The one-time code has authenticated that channel.
 */
public final class Enrollment {
    /** The name of the dialogue, which keeps its code from being used for another purpose. */
    public static final String PURPOSE = "starling-fleet";

    private static final int PART_CHARS = 16_000;

    private Enrollment() {}

    /**
     * Runs the key holder's side, and returns the new member once that has stored the list.
     *
     * @param admit signs and stores a list that includes the machine
     */
    public static Ticket invite(UnaryOperator<String> swap, Function<Ticket, Membership> admit) {
        Ticket machine = Ticket.parse(swap.apply(""));
        String list = Base64.getEncoder()
                .encodeToString(
                        admit.apply(machine).withoutConfirmations().encode().toArray());
        // A part that is not full is the last one.
        for (int at = 0; at <= list.length(); at += PART_CHARS) {
            var _ = swap.apply(list.substring(at, Math.min(list.length(), at + PART_CHARS)));
        }
        return machine;
    }

    /** Runs the new machine's side, and returns its stored state. */
    public static FleetState join(UnaryOperator<String> swap, Ticket self, FleetState.Store store) {
        var _ = swap.apply(self.toString());
        StringBuilder list = new StringBuilder();
        String part;
        do {
            part = swap.apply("");
            list.append(part);
        } while (part.length() == PART_CHARS && list.length() < Membership.ENCODED_BYTES_MAX);
        try {
            Membership received =
                    Membership.decode(Bytes.wrap(Base64.getDecoder().decode(list.toString())));
            if (!received.isMember(self.peerId())) {
                throw new IllegalArgumentException("it lacks this machine");
            }
            return store.update(state -> state.join(self.peerId(), received));
        } catch (IllegalArgumentException e) {
            throw new PeerException(
                    PeerException.Code.PROTOCOL,
                    "the other side sent no valid member list (" + e.getMessage()
                            + "); it must run 'starling fleet add'",
                    e);
        }
    }
}
