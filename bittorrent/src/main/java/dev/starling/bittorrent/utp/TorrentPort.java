package dev.starling.bittorrent.utp;

import dev.starling.bittorrent.dht.DhtMachine;
import dev.starling.bittorrent.dht.DhtEvent;
import dev.starling.bittorrent.dht.DhtCommand;
import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Env;
import dev.starling.core.Machine;

/** Multiplexes uTP and the DHT on one UDP port. DHT messages are recognized by their first byte. */
public final class TorrentPort implements Machine<DatagramInput<TorrentPort.Wish>, DatagramOutput<TorrentPort.News>> {
    /** A command for one of the two machines. */
    public sealed interface Wish {
        record Table(DhtCommand wish) implements Wish {}

        record Stream(UtpWish wish) implements Wish {}
    }

    /** An event from one of the two machines. */
    public sealed interface News {
        record Table(DhtEvent news) implements News {}

        record Stream(UtpNews news) implements News {}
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
    public void handle(DatagramInput<Wish> input, Env<? super DatagramOutput<News>> env) {
        Env<DatagramOutput<DhtEvent>> ofTable = env.as(out -> env.out(
                switch (out) {
                    case DatagramOutput.Send<DhtEvent> o -> new DatagramOutput.Send<>(o.socket(), o.to(), o.data());
                    case DatagramOutput.OpenSocket<DhtEvent> o -> new DatagramOutput.OpenSocket<>(o.socket(), o.port());
                    case DatagramOutput.CloseSocket<DhtEvent> o -> new DatagramOutput.CloseSocket<>(o.socket());
                    case DatagramOutput.Notify<DhtEvent> o -> new DatagramOutput.Notify<>(new News.Table(o.event()));
                }));
        Env<DatagramOutput<UtpNews>> ofStreams = env.as(out -> env.out(
                switch (out) {
                    case DatagramOutput.Send<UtpNews> o -> new DatagramOutput.Send<>(o.socket(), o.to(), o.data());
                    case DatagramOutput.OpenSocket<UtpNews> o -> new DatagramOutput.OpenSocket<>(o.socket(), o.port());
                    case DatagramOutput.CloseSocket<UtpNews> o -> new DatagramOutput.CloseSocket<>(o.socket());
                    case DatagramOutput.Notify<UtpNews> o -> new DatagramOutput.Notify<>(new News.Stream(o.event()));
                }));
        switch (input) {
            case DatagramInput.Command<Wish>(Wish.Table(DhtCommand wish)) ->
                table.handle(new DatagramInput.Command<>(wish), ofTable);
            case DatagramInput.Command<Wish>(Wish.Stream(UtpWish wish)) ->
                streams.handle(new DatagramInput.Command<>(wish), ofStreams);
            case DatagramInput.Received<Wish> in -> {
                if (in.data().length > 0 && in.data()[0] == 'd') {
                    if (open) {
                        table.handle(new DatagramInput.Received<>(in.socket(), in.from(), in.data()), ofTable);
                    }
                } else {
                    streams.handle(new DatagramInput.Received<>(in.socket(), in.from(), in.data()), ofStreams);
                }
            }
            case DatagramInput.Tick<Wish> in -> {
                if (table.deadlineNs() <= env.nowNs()) {
                    table.handle(new DatagramInput.Tick<>(), ofTable);
                }
                if (streams.deadlineNs() <= env.nowNs()) {
                    streams.handle(new DatagramInput.Tick<>(), ofStreams);
                }
            }
            case DatagramInput.SocketOpened<Wish> in -> {}
            case DatagramInput.SocketFailed<Wish> in -> {}
        }
    }
}
