package dev.starling.overlay.tree.rstp;

import dev.starling.overlay.tree.rstp.RstpMessage.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The per-bridge variables (802.1D-2004 §17.18), shared by the bridge's state machines. */
final class Bridge {
    final RstpConfig config;
    final int self;
    final List<Port> ports;
    /** The links whose learned addresses were flushed and have not been reported yet. */
    final List<Integer> flushed = new ArrayList<>(0);

    long nowNs;
    PriorityVector rootPriority;
    long rootAgeNs;

    @Nullable
    Port rootPort;

    Bridge(RstpConfig config, int self, int ports) {
        this.config = config;
        this.self = self;
        this.ports = new ArrayList<>(ports);
        rootPriority = new PriorityVector(self, 0, self, 0);
    }

    @Nullable
    Port find(int link) {
        for (Port port : ports) {
            if (port.link == link) {
                return port;
            }
        }
        return null;
    }

    void up(int link, boolean edge) {
        if (find(link) == null && ports.size() < config.portsMax()) {
            PriorityVector mine = new PriorityVector(rootPriority.root(), rootPriority.cost(), self, link);
            ports.add(new Port(link, mine, edge, nowNs, config));
        }
    }

    /** Removes a link, and returns whether it existed. */
    boolean down(int link) {
        Port gone = find(link);
        if (gone == null) {
            return false;
        }
        ports.remove(gone);
        if (rootPort == gone) {
            rootPort = null;
        }
        for (Port port : ports) {
            port.reselect = true;
        }
        if (ports.isEmpty()) {
            RoleSelection.select(this);
        }
        return true;
    }

    boolean expired(long timerNs) {
        return timerNs <= nowNs;
    }

    private boolean allOthers(Port except, Predicate<Port> condition) {
        for (Port port : ports) {
            if (port != except && !condition.test(port)) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether every port except the root port is synchronized with the current root information (§17.20.3). */
    boolean allSynced() {
        for (Port port : ports) {
            if (!port.isSettled() || (port.role != Role.ROOT && !port.synced)) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether no other port was recently the root port (§17.20.10). */
    boolean reRooted(Port port) {
        return allOthers(port, other -> expired(other.rrWhileNs));
    }

    /** Sets {@code sync} on all ports (§17.21.14). */
    void setSyncTree() {
        for (Port port : ports) {
            port.sync = true;
        }
    }

    /** Sets {@code reRoot} on all ports (§17.21.15). */
    void setReRootTree() {
        for (Port port : ports) {
            port.reRoot = true;
        }
    }

    /** Sets {@code tcProp} on all ports except the given one (§17.21.18). */
    void setTcPropTree(Port except) {
        for (Port port : ports) {
            port.tcProp |= port != except;
        }
    }
}
