package dev.starling.overlay.tree.rstp;

import dev.starling.core.Env;
import dev.starling.overlay.tree.rstp.Port.InfoIs;
import dev.starling.overlay.tree.rstp.RstpMessage.Bpdu;
import dev.starling.overlay.tree.rstp.RstpMessage.Role;

/**
 * The Port Information state machine (802.1D-2004 §17.27), which records the information received on a port and ages it
 * out.
 */
final class PortInformation {
    private static final int HELLOS_MISSED = 3;

    private PortInformation() {}

    /** Classifies a received BPDU as in §17.21.8 and records it. */
    static void received(Bridge bridge, Port port, Bpdu bpdu) {
        // §17.23: a port that receives BPDUs is not an edge port.
        port.operEdge = false;
        port.edgeDelayWhileNs = bridge.nowNs + bridge.config.edgeDelayNs();
        port.remoteRole = bpdu.role();
        port.remoteRoleUntilNs = bridge.nowNs + HELLOS_MISSED * bridge.config.helloNs();
        PriorityVector messagePriority = bpdu.vector();
        int order = messagePriority.compareTo(port.portPriority);
        if (bpdu.role() == Role.DESIGNATED) {
            boolean other = order != 0 || bpdu.ageNs() != port.portAgeNs;
            if (order < 0
                    || (other && messagePriority.sameDesignatedPort(port.portPriority))
                    || (order == 0 && other)) {
                superior(bridge, port, bpdu);
            } else if (order == 0) {
                repeated(bridge, port, bpdu);
            } else if (bpdu.learning()) {
                // §17.21.10: the remote port does not receive this port's BPDUs and would also forward.
                port.disputed = true;
                port.agreed = false;
            }
        } else if (order >= 0) {
            // §17.21.9: record the agreement.
            port.agreed = bpdu.agreement();
            port.proposing &= !bpdu.agreement();
            port.rcvdTc |= bpdu.topologyChange();
        }
    }

    private static void superior(Bridge bridge, Port port, Bpdu bpdu) {
        port.agreed = false;
        port.proposing = false;
        // §17.21.1: an agreement remains valid as long as the information does not get worse.
        port.agree &= port.infoIs == InfoIs.RECEIVED && bpdu.vector().compareTo(port.portPriority) <= 0;
        port.portPriority = bpdu.vector();
        port.infoIs = InfoIs.RECEIVED;
        port.reselect = true;
        port.selected = false;
        repeated(bridge, port, bpdu);
    }

    private static void repeated(Bridge bridge, Port port, Bpdu bpdu) {
        port.proposed |= bpdu.proposal();
        port.rcvdTc |= bpdu.topologyChange();
        port.portAgeNs = bpdu.ageNs();
        // §17.21.23: information that has passed too many bridges expires immediately.
        boolean holds = bpdu.ageNs() + bridge.config.ageStepNs() <= bridge.config.maxAgeNs();
        port.rcvdInfoWhileNs = holds ? bridge.nowNs + HELLOS_MISSED * bridge.config.helloNs() : bridge.nowNs;
    }

    /** Makes at most one transition, and returns whether it made one. */
    static boolean step(Bridge bridge, Port port) {
        if (port.infoIs == InfoIs.RECEIVED && bridge.expired(port.rcvdInfoWhileNs) && !port.updtInfo) {
            port.infoIs = InfoIs.AGED;
            port.rcvdInfoWhileNs = Env.NEVER;
            port.reselect = true;
            port.selected = false;
            return true;
        }
        if (port.selected && port.updtInfo) {
            port.proposing = false;
            port.proposed = false;
            port.agreed &= port.infoIs == InfoIs.MINE && port.designatedPriority.compareTo(port.portPriority) <= 0;
            port.synced &= port.agreed;
            port.portPriority = port.designatedPriority;
            port.portAgeNs = bridge.rootAgeNs;
            port.updtInfo = false;
            port.infoIs = InfoIs.MINE;
            port.rcvdInfoWhileNs = Env.NEVER;
            port.newInfo = true;
            return true;
        }
        return false;
    }
}
