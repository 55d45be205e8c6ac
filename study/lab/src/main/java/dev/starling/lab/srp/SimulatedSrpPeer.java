package dev.starling.lab.srp;

import dev.starling.core.Bytes;
import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.ClusterKeys;
import dev.starling.internal.simulator.SimNode;
import dev.starling.internal.simulator.Simulator;
import dev.starling.internal.srp.SrpCommand;
import dev.starling.internal.srp.SrpEvent;
import dev.starling.internal.srp.SrpMachine;
import dev.starling.sim.NatKind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One session of a peer in a {@link SimulatedSrpNetwork}: its state machine and the messages delivered to it. */
final class SimulatedSrpPeer {
    /** Drives a peer's machine. An honest behaviour passes every input through unchanged. */
    @FunctionalInterface
    interface Behaviour {
        Behaviour HONEST = SrpMachine::handle;

        void handle(SrpMachine machine, DatagramInput<SrpCommand> input, Env<? super DatagramOutput<SrpEvent>> env);
    }

    /** Accepts any input as a command, so that an experiment can inject a datagram with a forged source. */
    private final class Driven implements Machine<DatagramInput<DatagramInput<SrpCommand>>, DatagramOutput<SrpEvent>> {
        @Override
        public void handle(DatagramInput<DatagramInput<SrpCommand>> input, Env<? super DatagramOutput<SrpEvent>> env) {
            DatagramInput<SrpCommand> inner = switch (input) {
                case DatagramInput.Command<DatagramInput<SrpCommand>> command -> command.command();
                case DatagramInput.Received<?>(int socket, Endpoint from, byte[] data) ->
                    new DatagramInput.Received<>(socket, from, data);
                case DatagramInput.SocketOpened<?>(int socket, Endpoint local) ->
                    new DatagramInput.SocketOpened<>(socket, local);
                case DatagramInput.SocketFailed<?>(int socket, String reason) ->
                    new DatagramInput.SocketFailed<>(socket, reason);
                case DatagramInput.Tick<?>() -> new DatagramInput.Tick<>();
            };
            behaviour.handle(machine, inner, env);
        }

        @Override
        public long deadlineNs() {
            return machine.deadlineNs();
        }
    }

    final Identity identity;
    final SrpMachine machine;
    final long bornNs;
    /** The time of each message's first delivery. The map is never iterated. */
    final Map<Bytes, Long> delivered = new HashMap<>(0);

    private final Simulator simulator;
    private final SimNode<DatagramInput<SrpCommand>, SrpEvent> node;
    Behaviour behaviour = Behaviour.HONEST;
    Consumer<SrpEvent> watcher = event -> {};
    long goneNs = Long.MAX_VALUE;
    int deliveredTwice;

    /** The peer's group and observed address, once they are known. */
    @Nullable
    ClusterKeys group;

    @Nullable
    Endpoint observedAddress;

    private List<Bytes> published = List.of();

    /**
     * Creates a peer.
     *
     * @param beside the peer whose router it shares, or null for its own router of type {@code nat}
     */
    SimulatedSrpPeer(
            Simulator simulator,
            Identity identity,
            SrpMachine machine,
            NatKind nat,
            @Nullable SimulatedSrpPeer beside) {
        this.simulator = simulator;
        this.identity = identity;
        this.machine = machine;
        bornNs = simulator.nowNs();
        node = beside == null
                ? simulator.add(new Driven(), nat, this::onEvent)
                : simulator.addInSameLan(beside.node, new Driven(), this::onEvent);
    }

    void open() {
        node.open(SrpMachine.MAIN, 0);
        node.open(SrpMachine.PROBE, 0);
    }

    private void onEvent(SrpEvent event) {
        if (event instanceof SrpEvent.Delivered message) {
            deliveredTwice += delivered.putIfAbsent(message.packetId(), simulator.nowNs()) == null ? 0 : 1;
        } else if (event instanceof SrpEvent.Published own) {
            published = own.packetIds();
        } else if (event instanceof SrpEvent.Ready ready) {
            observedAddress = ready.publicEndpoint();
        }
        watcher.accept(event);
    }

    Endpoint local() {
        return Objects.requireNonNull(node.local(SrpMachine.MAIN));
    }

    void feed(DatagramInput<SrpCommand> input) {
        node.command(input);
    }

    void command(SrpCommand command) {
        feed(new DatagramInput.Command<>(command));
    }

    void join(ClusterKeys keys) {
        group = keys;
        command(new SrpCommand.Join(keys));
    }

    /** Publishes a signed message to the peer's group and returns its ID. */
    Bytes publish(Bytes message, long ttlMs) {
        command(new SrpCommand.Publish(
                0, Objects.requireNonNull(group), "message", message, null, ttlMs, /* confirm= */ false));
        return published.getFirst();
    }

    boolean has(Bytes message, long byNs) {
        return delivered.getOrDefault(message, Long.MAX_VALUE) <= byNs;
    }

    long count(String counter) {
        return machine.counters().getOrDefault(counter, 0L);
    }

    /** Stops the peer abruptly. */
    void kill() {
        goneNs = simulator.nowNs();
        node.kill();
    }

    /**
     * Stops the only peer behind a router and clears the router's mappings. An idle router would otherwise retain
     * thousands of them forever.
     */
    void vanish() {
        kill();
        simulator.rebootNat(node, /* newAddress= */ false);
    }
}
