package dev.starling.overlay.tree.stp;

import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.internal.core.overlay.OverlayInput;
import dev.starling.internal.core.overlay.OverlayOutput;
import dev.starling.overlay.epidemic.Item;
import dev.starling.overlay.epidemic.Publish;
import dev.starling.overlay.epidemic.SeenIds;
import dev.starling.overlay.tree.stp.Port.Role;
import dev.starling.overlay.tree.stp.SpanningTreeEvent.Arrived;
import dev.starling.overlay.tree.stp.SpanningTreeEvent.Changed;
import dev.starling.overlay.tree.stp.SpanningTreeMessage.Child;
import dev.starling.overlay.tree.stp.SpanningTreeMessage.Frame;
import dev.starling.overlay.tree.stp.SpanningTreeMessage.Hello;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The state machine of an STP bridge. The package documentation describes the protocol. */
public final class SpanningTreeMachine
        implements Machine<
                OverlayInput<SpanningTreeMessage, Publish>, OverlayOutput<SpanningTreeMessage, SpanningTreeEvent>> {
    private final SpanningTreeConfig config;
    private final int self;
    private final List<Port> ports;
    private final SeenIds seen;
    private @Nullable Port rootPort;
    private int root;
    private long cost;
    private long helloNs;
    private int rejected;

    /**
     * Creates a bridge that initially considers itself the root.
     *
     * @param self the bridge's number, which all neighbours must know it by; the lowest number becomes the root
     * @param neighbours the peers whose links are up from the start
     */
    public SpanningTreeMachine(SpanningTreeConfig config, int self, int... neighbours) {
        this.config = config;
        this.self = self;
        root = self;
        seen = new SeenIds(config.seenMax());
        ports = new ArrayList<>(neighbours.length);
        for (int peer : neighbours) {
            if (ports.size() < config.portsMax()) {
                ports.add(new Port(peer));
            }
        }
    }

    /** Returns the number of invalid messages received. */
    public int rejected() {
        return rejected;
    }

    /** Returns the bridge that this bridge considers the root. */
    public int root() {
        return root;
    }

    /** Returns whether the link to a peer is in the forwarding state. */
    public boolean forwards(int peer) {
        Port port = find(peer);
        return port != null && port.forwarding;
    }

    @Override
    public long deadlineNs() {
        long deadline = root == self ? helloNs : Env.NEVER;
        for (Port port : ports) {
            deadline = Math.min(deadline, Math.min(port.helloExpiresNs, port.forwardsFromNs));
        }
        return deadline;
    }

    @Override
    public void handle(
            OverlayInput<SpanningTreeMessage, Publish> input,
            Env<? super OverlayOutput<SpanningTreeMessage, SpanningTreeEvent>> env) {
        switch (input) {
            case OverlayInput.Received<SpanningTreeMessage, Publish> in -> {
                Port port = find(in.from());
                if (port == null) {
                    rejected++;
                } else {
                    received(port, in.message(), env);
                }
            }
            case OverlayInput.Command<SpanningTreeMessage, Publish> in -> {
                if (seen.add(in.command().item().id())) {
                    forward(in.command().item(), 0, null, env);
                }
            }
            case OverlayInput.LinkUp<SpanningTreeMessage, Publish> in -> {
                if (find(in.peer()) == null && ports.size() < config.portsMax()) {
                    ports.add(new Port(in.peer()));
                    selectRoles(env);
                }
            }
            case OverlayInput.LinkDown<SpanningTreeMessage, Publish> in -> {
                if (ports.removeIf(port -> port.peer == in.peer())) {
                    selectRoles(env);
                }
            }
            case OverlayInput.Tick<SpanningTreeMessage, Publish> in -> tick(env);
        }
    }

    private @Nullable Port find(int peer) {
        for (Port port : ports) {
            if (port.peer == peer) {
                return port;
            }
        }
        return null;
    }

    private void received(
            Port port,
            SpanningTreeMessage message,
            Env<? super OverlayOutput<SpanningTreeMessage, SpanningTreeEvent>> env) {
        switch (message) {
            case Hello hello -> hello(port, hello, env);
            case Child child -> port.childUntilNs = child.attached() ? env.nowNs() + config.maxAgeNs() : Long.MIN_VALUE;
            case Frame frame -> {
                if (frame.hops() < 1) {
                    rejected++;
                } else if (port.forwarding && seen.add(frame.item().id())) {
                    forward(frame.item(), frame.hops(), port, env);
                }
            }
        }
    }

    private void hello(Port port, Hello hello, Env<? super OverlayOutput<SpanningTreeMessage, SpanningTreeEvent>> env) {
        if (hello.sender() != port.peer || hello.cost() < 0 || hello.ageNs() < 0) {
            rejected++;
            return;
        }
        if (hello.ageNs() >= config.maxAgeNs()) {
            return;
        }
        port.lastHello = hello;
        port.helloExpiresNs = env.nowNs() + config.maxAgeNs() - hello.ageNs();
        boolean changed = selectRoles(env);
        if (port == rootPort) {
            // §8.6.4: relay the root's hello when it arrives.
            env.out(new OverlayOutput.Send<>(port.peer, new Child(true)));
            sendHellos(env);
        } else if (changed || (port.role == Role.DESIGNATED && !hello.betterThan(vector(env.nowNs())))) {
            // §8.6.1.3.3: reply to inferior information immediately.
            sendHello(port, env);
        }
    }

    /** Returns the hello that this bridge would send now. */
    private Hello vector(long nowNs) {
        // §8.6.1.3.1: the message age is the age on arrival plus the time spent at this bridge.
        long age = rootPort == null ? 0 : config.maxAgeNs() - (rootPort.helloExpiresNs - nowNs) + config.ageStepNs();
        return new Hello(root, cost, self, age);
    }

    /** Selects the root, the root port and each port's role (§8.6.8 and §8.6.10). Returns whether anything changed. */
    private boolean selectRoles(Env<? super OverlayOutput<SpanningTreeMessage, SpanningTreeEvent>> env) {
        Port best = null;
        Hello bestOffer = new Hello(self, 0, self, 0);
        for (Port port : ports) {
            Hello received = port.lastHello;
            if (received == null || received.root() >= self) {
                continue;
            }
            Hello offer = new Hello(
                    received.root(), received.cost() + config.linkCost(), received.sender(), received.ageNs());
            if (offer.betterThan(bestOffer)) {
                best = port;
                bestOffer = offer;
            }
        }
        boolean changed = best != rootPort || bestOffer.root() != root || bestOffer.cost() != cost;
        if (rootPort != null && rootPort != best) {
            env.out(new OverlayOutput.Send<>(rootPort.peer, new Child(false)));
        }
        rootPort = best;
        root = bestOffer.root();
        cost = bestOffer.cost();
        Hello mine = new Hello(root, cost, self, 0);
        for (Port port : ports) {
            Role role = port == best
                    ? Role.ROOT
                    : port.lastHello == null || mine.betterThan(port.lastHello) ? Role.DESIGNATED : Role.BLOCKED;
            changed |= role != port.role;
            assign(port, role, env);
        }
        if (changed) {
            if (root == self) {
                helloNs = env.nowNs();
            }
            emitChanged(env);
        }
        return changed;
    }

    private void assign(Port port, Role role, Env<? super OverlayOutput<SpanningTreeMessage, SpanningTreeEvent>> env) {
        port.role = role;
        if (role == Role.BLOCKED) {
            port.forwarding = false;
            port.forwardsFromNs = Env.NEVER;
        } else if (!port.forwarding && port.forwardsFromNs == Env.NEVER) {
            // §8.4: the port passes through the listening and learning states.
            port.forwardsFromNs = env.nowNs() + 2 * config.forwardDelayNs();
        }
    }

    private void tick(Env<? super OverlayOutput<SpanningTreeMessage, SpanningTreeEvent>> env) {
        boolean aged = false;
        boolean begins = false;
        for (Port port : ports) {
            if (port.helloExpiresNs <= env.nowNs()) {
                port.lastHello = null;
                port.helloExpiresNs = Env.NEVER;
                aged = true;
            }
            if (port.forwardsFromNs <= env.nowNs()) {
                port.forwardsFromNs = Env.NEVER;
                port.forwarding = true;
                begins = true;
            }
        }
        if (aged && selectRoles(env) && root != self) {
            sendHellos(env);
        } else if (begins) {
            emitChanged(env);
        }
        if (root == self && helloNs <= env.nowNs()) {
            if (ports.stream().allMatch(port -> port.lastHello == null && port.role == Role.BLOCKED)) {
                selectRoles(env);
            }
            sendHellos(env);
            helloNs = env.nowNs() + config.helloNs();
        }
    }

    private void sendHellos(Env<? super OverlayOutput<SpanningTreeMessage, SpanningTreeEvent>> env) {
        for (Port port : ports) {
            if (port.role == Role.DESIGNATED) {
                sendHello(port, env);
            }
        }
    }

    private void sendHello(Port port, Env<? super OverlayOutput<SpanningTreeMessage, SpanningTreeEvent>> env) {
        Hello vector = vector(env.nowNs());
        if (vector.ageNs() < config.maxAgeNs()) {
            env.out(new OverlayOutput.Send<>(port.peer, vector));
        }
    }

    private void emitChanged(Env<? super OverlayOutput<SpanningTreeMessage, SpanningTreeEvent>> env) {
        int forwarding = 0;
        for (Port port : ports) {
            forwarding += port.forwarding ? 1 : 0;
        }
        env.out(new OverlayOutput.Notify<>(new Changed(root, rootPort == null ? self : rootPort.peer, forwarding)));
    }

    private void forward(
            Item item,
            int hops,
            @Nullable Port except,
            Env<? super OverlayOutput<SpanningTreeMessage, SpanningTreeEvent>> env) {
        env.out(new OverlayOutput.Notify<>(new Arrived(item, hops)));
        if (hops >= config.hopsMax()) {
            return;
        }
        Frame copy = new Frame(item, hops + 1);
        for (Port port : ports) {
            boolean listens = port == rootPort || port.childUntilNs >= env.nowNs();
            if (port.forwarding && port != except && listens) {
                env.out(new OverlayOutput.Send<>(port.peer, copy));
            }
        }
    }
}
