package dev.starling.overlay.tree.rstp;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.internal.core.overlay.OverlayInput;
import dev.starling.internal.core.overlay.OverlayOutput;
import dev.starling.overlay.epidemic.Item;
import dev.starling.overlay.epidemic.Publish;
import dev.starling.overlay.epidemic.SeenIds;
import dev.starling.overlay.tree.rstp.RstpEvent.Arrived;
import dev.starling.overlay.tree.rstp.RstpEvent.Changed;
import dev.starling.overlay.tree.rstp.RstpEvent.Flushed;
import dev.starling.overlay.tree.rstp.RstpMessage.Bpdu;
import dev.starling.overlay.tree.rstp.RstpMessage.Frame;
import dev.starling.overlay.tree.rstp.RstpMessage.Role;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The state machine of an RSTP bridge. The package documentation describes the protocol. */
public final class RstpMachine
        implements Machine<OverlayInput<RstpMessage, Publish>, OverlayOutput<RstpMessage, RstpEvent>> {
    /** The maximum number of transitions per port for one input. Exceeding it indicates a bug. */
    private static final int TRANSITIONS_MAX = 1000;

    private final RstpConfig config;
    private final Bridge bridge;
    private final SeenIds seen;
    private final int[] edges;
    private boolean begun;
    private @Nullable Changed lastReported;
    private int rejected;

    /**
     * Creates a bridge that initially considers itself the root.
     *
     * @param self the bridge's number, which all neighbours must know it by; the lowest number becomes the root
     * @param neighbours the peers whose links are up from the start
     */
    public RstpMachine(RstpConfig config, int self, int... neighbours) {
        this(config, self, neighbours, new int[0]);
    }

    /**
     * Creates a bridge with edge ports, which have no bridge at their other end.
     *
     * @param links the links that are up from the start
     * @param edges the initial or later links that are edge ports and forward immediately (AdminEdge, §17.13.1)
     */
    public RstpMachine(RstpConfig config, int self, int[] links, int[] edges) {
        this.config = config;
        this.edges = edges.clone();
        bridge = new Bridge(config, self, links.length);
        seen = new SeenIds(config.seenMax());
        for (int link : links) {
            up(link);
        }
    }

    /** Returns the number of invalid messages received. */
    public int rejected() {
        return rejected;
    }

    /** Returns the bridge that this bridge considers the root. */
    public int root() {
        return bridge.rootPriority.root();
    }

    /** Returns the role of a link, or {@link Role#DISABLED} if there is no such link. */
    public Role role(int link) {
        Port port = bridge.find(link);
        return port == null ? Role.DISABLED : port.role;
    }

    /** Returns whether a link is in the forwarding state. */
    public boolean forwards(int link) {
        Port port = bridge.find(link);
        return port != null && port.forward;
    }

    @Override
    public long deadlineNs() {
        if (!begun) {
            return 0;
        }
        long deadline = Env.NEVER;
        for (Port port : bridge.ports) {
            deadline = Math.min(deadline, pendingDeadline(port.rcvdInfoWhileNs));
            deadline = Math.min(deadline, pendingDeadline(port.rrWhileNs));
            deadline = Math.min(deadline, pendingDeadline(port.rbWhileNs));
            deadline = Math.min(
                    deadline, port.remoteRole == Role.ROOT ? pendingDeadline(port.remoteRoleUntilNs) : Env.NEVER);
            deadline = Math.min(deadline, port.forward ? Env.NEVER : pendingDeadline(port.fdWhileNs));
            deadline = Math.min(deadline, port.isBlocked() ? Env.NEVER : pendingDeadline(port.helloWhenNs));
            deadline = Math.min(deadline, port.newInfo ? pendingDeadline(port.txCountDownNs) : Env.NEVER);
            deadline = Math.min(
                    deadline, config.autoEdge() && port.proposing ? pendingDeadline(port.edgeDelayWhileNs) : Env.NEVER);
        }
        return deadline;
    }

    /**
     * Returns a timer's deadline, or {@link Env#NEVER} if the timer has expired and was therefore already processed.
     */
    private long pendingDeadline(long timerNs) {
        return bridge.expired(timerNs) ? Env.NEVER : timerNs;
    }

    @Override
    public void handle(
            OverlayInput<RstpMessage, Publish> input, Env<? super OverlayOutput<RstpMessage, RstpEvent>> env) {
        begun = true;
        bridge.nowNs = env.nowNs();
        switch (input) {
            case OverlayInput.Received<RstpMessage, Publish> in -> {
                Port port = bridge.find(in.from());
                if (port == null) {
                    rejected++;
                } else {
                    received(port, in.message(), env);
                }
            }
            case OverlayInput.Command<RstpMessage, Publish> in -> {
                if (seen.add(in.command().item().id())) {
                    forward(in.command().item(), 0, null, env);
                }
            }
            case OverlayInput.LinkUp<RstpMessage, Publish> in -> up(in.peer());
            case OverlayInput.LinkDown<RstpMessage, Publish> in -> bridge.down(in.peer());
            case OverlayInput.Tick<RstpMessage, Publish> in -> {}
        }
        settle();
        transmit(env);
        emitEvents(env);
    }

    private void up(int link) {
        bridge.up(link, Arrays.stream(edges).anyMatch(edge -> edge == link));
    }

    private void received(Port port, RstpMessage message, Env<? super OverlayOutput<RstpMessage, RstpEvent>> env) {
        switch (message) {
            case Bpdu bpdu -> {
                PriorityVector vector = bpdu.vector();
                // No bridge accepts a root that is worse than itself.
                boolean valid = vector.root() <= vector.bridge() && vector.cost() >= 0 && bpdu.ageNs() >= 0;
                if (!valid || bpdu.role() == Role.DISABLED) {
                    rejected++;
                } else {
                    PortInformation.received(bridge, port, bpdu);
                }
            }
            case Frame frame -> {
                if (frame.hops() < 1) {
                    rejected++;
                } else if (!port.forward) {
                    // The sender has missed that this port is blocked, so announce it again.
                    port.newInfo |= port.isBlocked();
                } else if (seen.add(frame.item().id())) {
                    forward(frame.item(), frame.hops(), port, env);
                }
            }
        }
    }

    /** Runs all state machines until none has a transition left (§17.15). */
    private void settle() {
        int left = TRANSITIONS_MAX * (bridge.ports.size() + 1);
        boolean again = true;
        while (again) {
            again = RoleSelection.step(bridge);
            for (Port port : bridge.ports) {
                again |= detectEdge(port);
                again |= PortInformation.step(bridge, port);
                again |= RoleTransitions.step(bridge, port);
                again |= TopologyChange.step(bridge, port);
            }
            if (--left < 0) {
                throw new IllegalStateException("the bridge " + bridge.self + " does not reach a stable state");
            }
        }
    }

    /** Runs the Bridge Detection state machine (§17.25), and returns whether the port became an edge port. */
    private boolean detectEdge(Port port) {
        boolean silent = config.autoEdge() && port.proposing && bridge.expired(port.edgeDelayWhileNs);
        boolean found = silent && !port.operEdge;
        port.operEdge |= silent;
        return found;
    }

    /** Runs the Port Transmit state machine (§17.26). */
    private void transmit(Env<? super OverlayOutput<RstpMessage, RstpEvent>> env) {
        for (Port port : bridge.ports) {
            if (bridge.expired(port.helloWhenNs)) {
                // In the standard, root ports send only on topology changes; see the package documentation.
                port.newInfo |= port.role == Role.DESIGNATED || port.role == Role.ROOT;
                port.helloWhenNs = bridge.nowNs + config.helloNs();
            }
            while (port.txCount > 0 && bridge.expired(port.txCountDownNs)) {
                port.txCount--;
                port.txCountDownNs += SECOND;
            }
            if (port.newInfo && port.txCount < config.transmitHold()) {
                if (port.txCount == 0) {
                    port.txCountDownNs = bridge.nowNs + SECOND;
                }
                port.txCount++;
                port.newInfo = false;
                env.out(new OverlayOutput.Send<>(port.link, bpdu(port)));
            }
        }
    }

    /** Builds the BPDU for a port (§17.21.20). */
    private Bpdu bpdu(Port port) {
        return new Bpdu(
                port.designatedPriority,
                bridge.rootAgeNs,
                port.role,
                port.proposing,
                port.agree,
                port.learn,
                port.forward,
                !bridge.expired(port.tcWhileNs));
    }

    private void emitEvents(Env<? super OverlayOutput<RstpMessage, RstpEvent>> env) {
        int carrying = 0;
        for (Port port : bridge.ports) {
            carrying += port.carries(bridge.nowNs) ? 1 : 0;
        }
        Changed now = new Changed(root(), bridge.rootPort == null ? -1 : bridge.rootPort.link, carrying);
        if (!now.equals(lastReported)) {
            lastReported = now;
            env.out(new OverlayOutput.Notify<>(now));
        }
        for (int link : bridge.flushed) {
            env.out(new OverlayOutput.Notify<>(new Flushed(link)));
        }
        bridge.flushed.clear();
    }

    private void forward(
            Item item, int hops, @Nullable Port except, Env<? super OverlayOutput<RstpMessage, RstpEvent>> env) {
        env.out(new OverlayOutput.Notify<>(new Arrived(item, hops)));
        if (hops >= config.hopsMax()) {
            return;
        }
        Frame copy = new Frame(item, hops + 1);
        for (Port port : bridge.ports) {
            if (port != except && port.carries(bridge.nowNs)) {
                env.out(new OverlayOutput.Send<>(port.link, copy));
            }
        }
    }
}
