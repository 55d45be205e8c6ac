package dev.starling.overlay.tree.rstp;

import dev.starling.overlay.tree.rstp.Port.InfoIs;
import dev.starling.overlay.tree.rstp.RstpMessage.Role;
import org.jspecify.annotations.Nullable;

/** The Port Role Selection state machine (802.1D-2004 §17.28), which determines the root and the role of each port. */
final class RoleSelection {
    private RoleSelection() {}

    /** Selects the roles again if any port has {@code reselect} set, and returns whether it did. */
    static boolean step(Bridge bridge) {
        boolean reselect = false;
        for (Port port : bridge.ports) {
            reselect |= port.reselect;
            port.reselect = false;
        }
        if (reselect) {
            select(bridge);
        }
        return reselect;
    }

    /** Computes the root priority vector and the role of each port (§17.21.25). */
    static void select(Bridge bridge) {
        PriorityVector best = new PriorityVector(bridge.self, 0, bridge.self, 0);
        Port rootPort = null;
        for (Port port : bridge.ports) {
            PriorityVector received = port.portPriority;
            if (port.infoIs == InfoIs.RECEIVED && received.bridge() != bridge.self) {
                PriorityVector path = new PriorityVector(
                        received.root(),
                        received.cost() + bridge.config.linkCost(),
                        received.bridge(),
                        received.port());
                // §17.6: of two links to the same port of the same bridge, the one with the lower number wins.
                int order = path.compareTo(best);
                if (order < 0 || (order == 0 && rootPort != null && port.link < rootPort.link)) {
                    best = path;
                    rootPort = port;
                }
            }
        }
        bridge.rootPort = rootPort;
        bridge.rootPriority = best;
        bridge.rootAgeNs = rootPort == null ? 0 : rootPort.portAgeNs + bridge.config.ageStepNs();
        for (Port port : bridge.ports) {
            port.designatedPriority = new PriorityVector(best.root(), best.cost(), bridge.self, port.link);
            assign(bridge, port, rootPort);
            port.selected = true;
        }
    }

    private static void assign(Bridge bridge, Port port, @Nullable Port rootPort) {
        switch (port.infoIs) {
            case AGED -> {
                port.updtInfo = true;
                port.selectedRole = Role.DESIGNATED;
            }
            case MINE -> {
                port.updtInfo |=
                        !port.portPriority.equals(port.designatedPriority) || port.portAgeNs != bridge.rootAgeNs;
                port.selectedRole = Role.DESIGNATED;
            }
            case RECEIVED -> {
                boolean mineIsBetter = port.designatedPriority.betterThan(port.portPriority);
                port.updtInfo = port != rootPort && mineIsBetter;
                if (port == rootPort) {
                    port.selectedRole = Role.ROOT;
                } else if (mineIsBetter) {
                    port.selectedRole = Role.DESIGNATED;
                } else {
                    port.selectedRole = port.portPriority.bridge() == bridge.self ? Role.BACKUP : Role.ALTERNATE;
                }
            }
        }
    }
}
