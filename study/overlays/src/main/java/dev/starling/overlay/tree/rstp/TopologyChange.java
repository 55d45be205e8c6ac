package dev.starling.overlay.tree.rstp;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.overlay.tree.rstp.Port.Change;
import dev.starling.overlay.tree.rstp.RstpMessage.Role;

/**
 * The Topology Change state machine (802.1D-2004 §17.31). A port that starts to forward may invalidate learned
 * addresses, so the change is propagated along the tree.
 */
final class TopologyChange {
    private TopologyChange() {}

    /** Makes at most one transition, and returns whether it made one. */
    static boolean step(Bridge bridge, Port port) {
        boolean active = (port.role == Role.ROOT || port.role == Role.DESIGNATED) && !port.operEdge;
        switch (port.change) {
            case INACTIVE -> {
                if (!port.learn) {
                    return false;
                }
                port.change = Change.LEARNING;
                clearNotifications(port);
            }
            case LEARNING -> {
                if (active && port.forward) {
                    port.change = Change.ACTIVE;
                    start(bridge, port);
                    bridge.setTcPropTree(port);
                    port.newInfo = true;
                } else if (!active && !port.learn) {
                    port.change = Change.INACTIVE;
                    port.tcWhileNs = Long.MIN_VALUE;
                    bridge.flushed.add(port.link);
                } else if (port.rcvdTc || port.tcProp) {
                    clearNotifications(port);
                } else {
                    return false;
                }
            }
            case ACTIVE -> {
                if (!active) {
                    port.change = Change.LEARNING;
                    clearNotifications(port);
                } else if (port.rcvdTc) {
                    port.rcvdTc = false;
                    bridge.setTcPropTree(port);
                } else if (port.tcProp) {
                    port.tcProp = false;
                    start(bridge, port);
                    bridge.flushed.add(port.link);
                } else {
                    return false;
                }
            }
        }
        return true;
    }

    private static void clearNotifications(Port port) {
        port.rcvdTc = false;
        port.tcProp = false;
    }

    /** Starts the topology change timer unless it is running (§17.21.7). */
    private static void start(Bridge bridge, Port port) {
        if (bridge.expired(port.tcWhileNs)) {
            port.tcWhileNs = bridge.nowNs + bridge.config.helloNs() + SECOND;
            port.newInfo = true;
        }
    }
}
