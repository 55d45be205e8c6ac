package dev.starling.overlay.tree.rstp;

import dev.starling.overlay.epidemic.Item;

/** A message between RSTP bridges. */
public sealed interface RstpMessage {
    /** A port's role (802.1D-2004 §17.3.1). */
    enum Role {
        /** No role has been selected yet, or the link is down. */
        DISABLED,
        /** The port with the best path to the root. */
        ROOT,
        /** A port that leads away from the root, because this bridge has the better vector on its link. */
        DESIGNATED,
        /** A port with an alternative path to the root. It is blocked until the root port fails. */
        ALTERNATE,
        /** A blocked port on a link for which another port of this bridge is designated. */
        BACKUP
    }

    /**
     * An RST BPDU (§9.3.3). It omits the timer values, which all bridges of an overlay take from their configuration.
     *
     * @param vector the sender's designated priority vector
     * @param ageNs the message age, which grows by a second at each bridge
     * @param role the role of the sender's port
     * @param proposal whether the sender's designated port proposes to forward
     * @param agreement whether the sender has synchronized its other ports, so that the receiver may forward
     * @param learning whether the sender's port is learning or forwarding
     * @param forwarding whether the sender's port is forwarding
     * @param topologyChange whether addresses learned elsewhere may now be stale
     */
    record Bpdu(
            PriorityVector vector,
            long ageNs,
            Role role,
            boolean proposal,
            boolean agreement,
            boolean learning,
            boolean forwarding,
            boolean topologyChange)
            implements RstpMessage {}

    /**
     * An item that is being forwarded along the tree.
     *
     * @param hops the number of links that the item has crossed on arrival
     */
    record Frame(Item item, int hops) implements RstpMessage {}
}
