package dev.starling.overlay.tree.rstp;

import dev.starling.core.Env;
import dev.starling.overlay.tree.rstp.RstpMessage.Role;

/**
 * The Port Role Transitions state machine (802.1D-2004 §17.29). Each step makes at most one transition and returns
 * whether it made one.
 */
final class RoleTransitions {
    private RoleTransitions() {}

    static boolean step(Bridge bridge, Port port) {
        if (!port.selected || port.updtInfo) {
            return false;
        }
        if (port.role != port.selectedRole) {
            enter(bridge, port);
            return true;
        }
        return switch (port.role) {
            case DISABLED -> false;
            case ROOT -> agree(bridge, port) || root(bridge, port);
            case DESIGNATED -> designated(bridge, port);
            case ALTERNATE, BACKUP -> agree(bridge, port) || blocked(port);
        };
    }

    private static void enter(Bridge bridge, Port port) {
        // Timers that a role holds at their initial value start to run when the port leaves the role.
        if (port.role == Role.ROOT) {
            port.rrWhileNs = bridge.nowNs + bridge.config.forwardDelayNs();
        } else if (port.isBlocked()) {
            // §17.20.5: if all bridges run RSTP, the forward delay equals the hello time.
            port.fdWhileNs = bridge.nowNs + bridge.config.helloNs();
            port.rbWhileNs = port.role == Role.BACKUP ? bridge.nowNs + 2 * bridge.config.helloNs() : port.rbWhileNs;
        }
        port.role = port.selectedRole;
        if (port.role == Role.ROOT) {
            port.rrWhileNs = Env.NEVER;
        } else if (port.isBlocked()) {
            port.learn = false;
            port.forward = false;
            port.rrWhileNs = bridge.nowNs;
            port.fdWhileNs = Env.NEVER;
            // An extension (see the package documentation): notify the neighbour that this port no longer accepts
            // items.
            port.newInfo = true;
        }
    }

    /**
     * Answers a proposal once all other ports are synchronized. This applies to root, alternate and backup ports alike.
     */
    private static boolean agree(Bridge bridge, Port port) {
        if ((bridge.allSynced() && !port.agree) || (port.proposed && port.agree)) {
            port.proposed = false;
            port.sync &= port.role != Role.ROOT;
            port.agree = true;
            port.newInfo = true;
            return true;
        }
        if (port.proposed) {
            bridge.setSyncTree();
            port.proposed = false;
            return true;
        }
        return false;
    }

    private static boolean root(Bridge bridge, Port port) {
        if (!port.forward && !port.reRoot) {
            bridge.setReRootTree();
            return true;
        }
        boolean may = bridge.expired(port.fdWhileNs) || (bridge.reRooted(port) && bridge.expired(port.rbWhileNs));
        if (may && !port.forward) {
            advance(bridge, port);
            return true;
        }
        if (port.reRoot && port.forward) {
            port.reRoot = false;
            return true;
        }
        return false;
    }

    /** Advances a port from discarding to learning, or from learning to forwarding. */
    private static void advance(Bridge bridge, Port port) {
        if (port.learn) {
            port.forward = true;
            port.fdWhileNs = bridge.nowNs;
        } else {
            port.learn = true;
            // §17.20.5: if all bridges run RSTP, the forward delay equals the hello time.
            port.fdWhileNs = bridge.nowNs + bridge.config.helloNs();
        }
    }

    private static boolean designated(Bridge bridge, Port port) {
        if (!port.forward && !port.agreed && !port.proposing && !port.operEdge) {
            port.proposing = true;
            port.edgeDelayWhileNs = bridge.nowNs + bridge.config.edgeDelayNs();
            port.newInfo = true;
            return true;
        }
        boolean inStep = (!port.learn && !port.forward) || port.agreed || port.operEdge;
        if (port.synced ? port.sync : inStep) {
            port.rrWhileNs = bridge.nowNs;
            port.synced = true;
            port.sync = false;
            return true;
        }
        boolean wasRoot = !bridge.expired(port.rrWhileNs);
        if (port.reRoot && !wasRoot) {
            port.reRoot = false;
            return true;
        }
        boolean discards = port.sync || (port.reRoot && wasRoot) || port.disputed;
        if (discards && !port.operEdge && port.learn) {
            port.learn = false;
            port.forward = false;
            port.disputed = false;
            port.fdWhileNs = bridge.nowNs + bridge.config.helloNs();
            return true;
        }
        boolean may = bridge.expired(port.fdWhileNs) || port.agreed || port.operEdge;
        if (may && !port.reRoot && !port.sync && !port.forward) {
            advance(bridge, port);
            port.agreed |= port.forward;
            return true;
        }
        return false;
    }

    private static boolean blocked(Port port) {
        if (port.synced && !port.sync && !port.reRoot) {
            return false;
        }
        port.synced = true;
        port.sync = false;
        port.reRoot = false;
        return true;
    }
}
