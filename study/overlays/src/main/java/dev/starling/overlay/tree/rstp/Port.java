package dev.starling.overlay.tree.rstp;

import dev.starling.core.Env;
import dev.starling.overlay.tree.rstp.RstpMessage.Role;

/**
 * The per-port variables, with their names from 802.1D-2004 §17.19. A timer is stored as its expiry time; an expired
 * timer corresponds to the value 0 in the standard.
 */
final class Port {
    /** The origin of {@link #portPriority}. */
    enum InfoIs {
        MINE,
        AGED,
        RECEIVED
    }

    /** The states of the Topology Change state machine (§17.31). */
    enum Change {
        INACTIVE,
        LEARNING,
        ACTIVE
    }

    final int link;
    boolean operEdge;

    InfoIs infoIs = InfoIs.AGED;
    PriorityVector portPriority;
    long portAgeNs;
    PriorityVector designatedPriority;
    boolean reselect = true;
    boolean selected;
    boolean updtInfo;
    boolean newInfo;

    Role role = Role.DISABLED;
    Role selectedRole = Role.DISABLED;
    boolean learn;
    boolean forward;
    boolean proposing;
    boolean proposed;
    boolean agree;
    boolean agreed;
    boolean sync = true;
    boolean synced;
    boolean reRoot = true;
    boolean disputed;

    Change change = Change.INACTIVE;
    boolean rcvdTc;
    boolean tcProp;

    /** The recent root timer. It never expires while the port is the root port. */
    long rrWhileNs;
    /**
     * The forward delay timer, after which a port without an agreement may learn or forward. It does not run while the
     * port is blocked.
     */
    long fdWhileNs;
    /** The recent backup timer, which runs after the port was a backup port. */
    long rbWhileNs;

    long rcvdInfoWhileNs = Env.NEVER;
    long edgeDelayWhileNs;
    long tcWhileNs = Long.MIN_VALUE;
    long helloWhenNs;
    int txCount;
    long txCountDownNs;

    /**
     * The role that the remote port last reported; the next field holds its expiry. The package documentation explains
     * this extension to the standard.
     */
    Role remoteRole = Role.DISABLED;

    long remoteRoleUntilNs = Long.MIN_VALUE;

    Port(int link, PriorityVector designatedPriority, boolean operEdge, long nowNs, RstpConfig config) {
        this.link = link;
        this.operEdge = operEdge;
        this.designatedPriority = designatedPriority;
        portPriority = designatedPriority;
        rrWhileNs = nowNs;
        // Wait until any information from before the port existed has aged out (§17.29.1).
        fdWhileNs = nowNs + config.maxAgeNs();
        rbWhileNs = nowNs;
        edgeDelayWhileNs = nowNs + config.edgeDelayNs();
        helloWhenNs = nowNs;
    }

    boolean isBlocked() {
        return role == Role.ALTERNATE || role == Role.BACKUP;
    }

    /** Returns whether the port has its selected role and no pending update, so that role transitions may proceed. */
    boolean isSettled() {
        return selected && !updtInfo && role == selectedRole;
    }

    /** Returns whether items are sent on this port, which requires that it forwards and that the other end listens. */
    boolean carries(long nowNs) {
        return forward && (role == Role.ROOT || operEdge || (remoteRole == Role.ROOT && remoteRoleUntilNs > nowNs));
    }
}
