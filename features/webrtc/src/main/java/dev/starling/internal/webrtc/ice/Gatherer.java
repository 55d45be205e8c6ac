package dev.starling.internal.webrtc.ice;

import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.internal.nat.stun.StunCodec;
import dev.starling.internal.nat.stun.StunMessage;
import dev.starling.internal.nat.turn.TurnClientMachine;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Obtains the server-reflexive and relayed candidates (RFC 8445 §5.1.1.2), and runs the TURN allocations. */
final class Gatherer {
    /** A server that has not responded by then is reported, and gathering is complete without it. */
    private static final long TIMEOUT_NS = 3_000_000_000L;

    private static final long RETRANSMIT_NS = 300_000_000L;

    /** Receives what the servers provide. */
    interface Listener {
        void allocated(Base relay, Env<?> env);

        void relayed(Base relay, Endpoint from, byte[] datagram, Env<?> env);
    }

    private final IceAgent.Listener output;
    private final Listener agent;
    private final IceConfig config;
    private final Map<Endpoint, StunMessage> requests = new LinkedHashMap<>();
    private final List<Allocation> allocations = new ArrayList<>();
    private final Set<Endpoint> announced = new HashSet<>();
    private final List<String> problems = new ArrayList<>();
    private long retransmitNs = Env.NEVER;
    private long timeoutNs = Env.NEVER;

    Gatherer(IceConfig config, IceAgent.Listener output, Listener agent) {
        this.config = config;
        this.output = output;
        this.agent = agent;
    }

    private final class Allocation implements Base {
        final IceConfig.TurnServer server;
        final TurnClientMachine client;

        @Nullable
        Endpoint relayed;

        boolean pending = true;

        Allocation(IceConfig.TurnServer server) {
            this.server = server;
            client = new TurnClientMachine(server.address(), server.user(), server.password());
        }

        @Override
        public void send(Endpoint to, byte[] datagram, Env<?> env) {
            feed(new DatagramInput.Command<>(new TurnClientMachine.Command.Send(to, datagram)), env);
        }

        @Override
        public boolean isRelayed() {
            return true;
        }

        @Override
        public boolean canReach(Endpoint remote) {
            return relayed != null && relayed.ip().v4() == remote.ip().v4();
        }

        /** Runs the client, and only afterwards handles its events, which may lead to more input. */
        void feed(DatagramInput<TurnClientMachine.Command> input, Env<?> env) {
            List<DatagramOutput<TurnClientMachine.Event>> outputs = new ArrayList<>(1);
            client.handle(input, env.<DatagramOutput<TurnClientMachine.Event>>as(outputs::add));
            for (DatagramOutput<TurnClientMachine.Event> next : outputs) {
                if (next instanceof DatagramOutput.Send<TurnClientMachine.Event> send) {
                    output.transmit(send.to(), send.data());
                } else if (next instanceof DatagramOutput.Notify<TurnClientMachine.Event> notify) {
                    handle(notify.event(), env);
                }
            }
        }

        private void handle(TurnClientMachine.Event event, Env<?> env) {
            switch (event) {
                case TurnClientMachine.Event.Borrowed(Endpoint address, Endpoint mapped) -> {
                    relayed = address;
                    pending = false;
                    announce(Candidate.Type.SERVER_REFLEXIVE, mapped);
                    announce(Candidate.Type.RELAYED, address);
                    agent.allocated(this, env);
                }
                case TurnClientMachine.Event.Came(Endpoint from, byte[] data) -> agent.relayed(this, from, data, env);
                case TurnClientMachine.Event.Refused refused -> output.count("ice-turn-peer-refused");
                case TurnClientMachine.Event.Ended ended -> {
                    relayed = null;
                    pending = false;
                    problem("the TURN server " + server.address() + " failed: " + ended.reason());
                }
            }
        }
    }

    void start(List<Endpoint> hosts, Env<?> env) {
        hosts.forEach(host -> announce(Candidate.Type.HOST, host));
        timeoutNs = env.nowNs() + TIMEOUT_NS;
        if (!config.relayOnly()) {
            config.stunServers().forEach(server -> requests.put(server, StunMessage.binding(env.random())));
        }
        retransmitNs = env.nowNs();
        for (IceConfig.TurnServer server : config.turnServers()) {
            Allocation allocation = new Allocation(server);
            allocations.add(allocation);
            allocation.feed(new DatagramInput.SocketOpened<>(0, new Endpoint(IpAddress.ANY, 0)), env);
        }
        tick(env);
    }

    private void announce(Candidate.Type type, Endpoint address) {
        if ((type == Candidate.Type.RELAYED || !config.relayOnly()) && announced.add(address)) {
            output.gathered(Candidate.of(type, announced.size() - 1, address));
        }
    }

    private void problem(String text) {
        problems.add(text);
        output.count("ice-server-failed");
    }

    /** Returns the failures of servers so far. */
    List<String> problems() {
        return problems;
    }

    /** Handles a datagram if it comes from one of the servers, and returns whether it does. */
    boolean receive(Endpoint from, byte[] datagram, Env<?> env) {
        StunMessage request = requests.get(from);
        StunMessage response = request == null ? null : Checks.decode(datagram);
        if (request != null && response != null && response.transaction().equals(request.transaction())) {
            requests.remove(from);
            response.mapped()
                    .ifPresentOrElse(
                            mapped -> announce(Candidate.Type.SERVER_REFLEXIVE, mapped),
                            () -> problem("the STUN server " + from + " did not report an address"));
            completeIfDone();
            return true;
        }
        for (Allocation allocation : allocations) {
            if (allocation.server.address().equals(from)) {
                allocation.feed(new DatagramInput.Received<>(0, from, datagram), env);
                completeIfDone();
                return true;
            }
        }
        return false;
    }

    private void completeIfDone() {
        if (timeoutNs != Env.NEVER && requests.isEmpty() && allocations.stream().noneMatch(one -> one.pending)) {
            timeoutNs = Env.NEVER;
            retransmitNs = Env.NEVER;
            output.gatheringComplete();
        }
    }

    long deadlineNs() {
        long next = Math.min(retransmitNs, timeoutNs);
        for (Allocation allocation : allocations) {
            next = Math.min(next, allocation.client.deadlineNs());
        }
        return next;
    }

    void tick(Env<?> env) {
        if (env.nowNs() >= timeoutNs) {
            requests.keySet().forEach(server -> problem("the STUN server " + server + " did not respond"));
            requests.clear();
            for (Allocation allocation : allocations) {
                if (allocation.pending) {
                    allocation.pending = false;
                    problem("the TURN server " + allocation.server.address() + " did not respond");
                }
            }
        }
        if (env.nowNs() >= retransmitNs) {
            retransmitNs = env.nowNs() + RETRANSMIT_NS;
            requests.forEach((server, request) -> output.transmit(server, StunCodec.encode(request)));
        }
        for (Allocation allocation : allocations) {
            if (env.nowNs() >= allocation.client.deadlineNs()) {
                allocation.feed(new DatagramInput.Tick<>(), env);
            }
        }
        completeIfDone();
    }

    /** Releases the allocations. */
    void close(Env<?> env) {
        for (Allocation allocation : allocations) {
            allocation.client.handle(
                    new DatagramInput.Command<>(new TurnClientMachine.Command.Leave()),
                    env.<DatagramOutput<TurnClientMachine.Event>>as(next -> {
                        if (next instanceof DatagramOutput.Send<TurnClientMachine.Event> send) {
                            output.transmit(send.to(), send.data());
                        }
                    }));
        }
    }
}
