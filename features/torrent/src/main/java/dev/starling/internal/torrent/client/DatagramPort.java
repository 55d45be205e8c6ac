package dev.starling.internal.torrent.client;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.torrent.dht.DhtCommand;
import dev.starling.internal.torrent.dht.DhtEvent;
import dev.starling.internal.torrent.dht.DhtMachine;
import dev.starling.internal.torrent.utp.TorrentPort;
import dev.starling.internal.torrent.utp.UtpCommand;
import dev.starling.internal.torrent.utp.UtpEvent;
import dev.starling.peer.World;
import dev.starling.peer.protocol.DatagramDriver;
import dev.starling.peer.protocol.DatagramJob;
import dev.starling.peer.protocol.DatagramRun;
import dev.starling.peer.protocol.Dialing;
import dev.starling.peer.protocol.LinkAcceptor;
import dev.starling.peer.protocol.LinkLoop;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;

/** The client's UDP port, which carries uTP streams and the DHT. */
final class DatagramPort implements AutoCloseable {
    private static final int DATAGRAM_BYTES_MAX = 2_048;

    private final DatagramDriver datagrams;
    private final DatagramRun<TorrentPort.Command> run;
    private final LinkLoop loop;
    private final LinkAcceptor accepted;
    private final BiConsumer<Bytes, List<Endpoint>> found;
    private final AtomicInteger answers = new AtomicInteger();
    private final AtomicInteger dialed = new AtomicInteger();
    /** The uTP links. Confined to the loop. */
    private final Map<Integer, UtpLink> links = new HashMap<>();

    private final Map<Integer, Attempt> attempts = new HashMap<>();

    private record Attempt(LinkAcceptor connected, Dialing.Failure failure) {}

    /**
     * Opens the port.
     *
     * @param loop the event loop of its streams
     * @param accepted receives inbound streams
     * @param found receives the peers that the DHT finds for an info-hash
     */
    DatagramPort(
            World world,
            Endpoint at,
            boolean dht,
            boolean privateAddresses,
            LinkLoop loop,
            LinkAcceptor accepted,
            BiConsumer<Bytes, List<Endpoint>> found) {
        this.loop = loop;
        this.accepted = accepted;
        this.found = found;
        byte[] seed = Hashes.sha256(world.newIdentity().peerId().bytes().toArray());
        datagrams = world.newDatagramDriver();
        DhtMachine table = new DhtMachine(Bytes.of(seed, 0, 20), Bytes.of(seed), privateAddresses);
        run = datagrams.open(new DatagramJob<>(
                "torrents", new TorrentPort(table, dht), List.of(at), DATAGRAM_BYTES_MAX, this::onEvent, broken -> {}));
        run.begin();
    }

    private void onEvent(TorrentPort.Event portEvent) {
        switch (portEvent) {
            case TorrentPort.Event.Table(DhtEvent.Found(Bytes infoHash, List<Endpoint> peers)) ->
                found.accept(infoHash, peers);
            case TorrentPort.Event.Table(DhtEvent.LookupDone over) -> answers.set(over.responded());
            case TorrentPort.Event.Stream(UtpEvent event) -> loop.execute(() -> stream(event));
        }
    }

    void addNodes(List<Endpoint> nodes) {
        run.command(new TorrentPort.Command.Table(new DhtCommand.AddNodes(nodes)));
    }

    void seek(Bytes infoHash, int port) {
        run.command(new TorrentPort.Command.Table(new DhtCommand.Seek(infoHash, port)));
    }

    void setReadOnly() {
        run.command(new TorrentPort.Command.Table(new DhtCommand.ReadOnly()));
    }

    void forget(Bytes infoHash) {
        run.command(new TorrentPort.Command.Table(new DhtCommand.Forget(infoHash)));
    }

    /** Returns the number of nodes that responded to the last lookup. */
    int answers() {
        return answers.get();
    }

    /** Dials over uTP. Exactly one of the callbacks is called, on the loop. */
    void dial(Endpoint to, LinkAcceptor connected, Dialing.Failure failure) {
        loop.execute(() -> {
            int number = dialed.incrementAndGet();
            attempts.put(number, new Attempt(connected, failure));
            command(new UtpCommand.Dial(number, to));
        });
    }

    boolean command(UtpCommand command) {
        return run.command(new TorrentPort.Command.Stream(command));
    }

    private void stream(UtpEvent event) {
        switch (event) {
            case UtpEvent.Opened e -> {
                Attempt attempt = attempts.remove(e.stream());
                UtpLink link = new UtpLink(this, loop, e.stream(), run.local(0), e.with());
                links.put(e.stream(), link);
                link.serve((attempt == null ? accepted : attempt.connected()).accepted(link));
            }
            case UtpEvent.Received e -> {
                UtpLink link = links.get(e.stream());
                if (link != null) {
                    link.received(e.data());
                }
            }
            case UtpEvent.Sent e -> {
                UtpLink link = links.get(e.stream());
                if (link != null) {
                    link.sent(e.bytes());
                }
            }
            case UtpEvent.Ended e -> {
                UtpLink link = links.get(e.stream());
                if (link != null) {
                    link.ended();
                }
            }
            case UtpEvent.Closed e -> {
                UtpLink link = links.remove(e.stream());
                Attempt attempt = attempts.remove(e.stream());
                if (link != null) {
                    link.closed(e.code());
                } else if (attempt != null) {
                    attempt.failure().failed(e.code(), "no answer by uTP");
                }
            }
        }
    }

    @Override
    public void close() {
        run.close();
        datagrams.close();
    }
}
