package dev.starling.internal.torrent.utp;

import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.internal.torrent.dht.DhtCommand;
import dev.starling.internal.torrent.dht.DhtEvent;
import dev.starling.internal.torrent.dht.DhtMachine;

/** Multiplexes uTP and the DHT on one UDP port. DHT messages are recognized by their first byte. */
public final class TorrentPort
        implements Machine<DatagramInput<TorrentPort.Command>, DatagramOutput<TorrentPort.Event>> {
    /** A command for one of the two machines. */
    public sealed interface Command {
        record Table(DhtCommand command) implements Command {}

        record Stream(UtpCommand command) implements Command {}
    }

    /** An event from one of the two machines. */
    public sealed interface Event {
        record Table(DhtEvent event) implements Event {}

        record Stream(UtpEvent event) implements Event {}
    }

    private final DhtMachine table;
    private final boolean open;
    private final UtpMachine streams = new UtpMachine();

    /**
     * Creates the multiplexer.
     *
     * @param open whether the DHT is enabled; otherwise its messages are dropped
     */
    public TorrentPort(DhtMachine table, boolean open) {
        this.table = table;
        this.open = open;
    }

    @Override
    public long deadlineNs() {
        return Math.min(table.deadlineNs(), streams.deadlineNs());
    }

    @Override
    public void handle(DatagramInput<Command> input, Env<? super DatagramOutput<Event>> env) {
        Env<DatagramOutput<DhtEvent>> ofTable = env.as(out -> env.out(
                switch (out) {
                    case DatagramOutput.Send<DhtEvent> o -> new DatagramOutput.Send<>(o.socket(), o.to(), o.data());
                    case DatagramOutput.OpenSocket<DhtEvent> o -> new DatagramOutput.OpenSocket<>(o.socket(), o.port());
                    case DatagramOutput.CloseSocket<DhtEvent> o -> new DatagramOutput.CloseSocket<>(o.socket());
                    case DatagramOutput.Notify<DhtEvent> o -> new DatagramOutput.Notify<>(new Event.Table(o.event()));
                }));
        Env<DatagramOutput<UtpEvent>> ofStreams = env.as(out -> env.out(
                switch (out) {
                    case DatagramOutput.Send<UtpEvent> o -> new DatagramOutput.Send<>(o.socket(), o.to(), o.data());
                    case DatagramOutput.OpenSocket<UtpEvent> o -> new DatagramOutput.OpenSocket<>(o.socket(), o.port());
                    case DatagramOutput.CloseSocket<UtpEvent> o -> new DatagramOutput.CloseSocket<>(o.socket());
                    case DatagramOutput.Notify<UtpEvent> o -> new DatagramOutput.Notify<>(new Event.Stream(o.event()));
                }));
        switch (input) {
            case DatagramInput.Command<Command>(Command.Table(DhtCommand command)) ->
                table.handle(new DatagramInput.Command<>(command), ofTable);
            case DatagramInput.Command<Command>(Command.Stream(UtpCommand command)) ->
                streams.handle(new DatagramInput.Command<>(command), ofStreams);
            case DatagramInput.Received<Command> in -> {
                if (in.data().length > 0 && in.data()[0] == 'd') {
                    if (open) {
                        table.handle(new DatagramInput.Received<>(in.socket(), in.from(), in.data()), ofTable);
                    }
                } else {
                    streams.handle(new DatagramInput.Received<>(in.socket(), in.from(), in.data()), ofStreams);
                }
            }
            case DatagramInput.Tick<Command> in -> {
                if (table.deadlineNs() <= env.nowNs()) {
                    table.handle(new DatagramInput.Tick<>(), ofTable);
                }
                if (streams.deadlineNs() <= env.nowNs()) {
                    streams.handle(new DatagramInput.Tick<>(), ofStreams);
                }
            }
            case DatagramInput.SocketOpened<Command> in -> {}
            case DatagramInput.SocketFailed<Command> in -> {}
        }
    }
}
