package dev.starling.filesharing.napster.live;

import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import dev.starling.filesharing.napster.NapsterClient;
import dev.starling.filesharing.napster.NapsterCodec;
import dev.starling.filesharing.napster.NapsterCommand;
import dev.starling.filesharing.napster.NapsterEvent;
import dev.starling.filesharing.napster.NapsterMessage;
import dev.starling.filesharing.transfer.ServedFiles;
import dev.starling.filesharing.transfer.SourceConnector;
import dev.starling.internal.core.overlay.OverlayInput;
import dev.starling.internal.core.overlay.OverlayOutput;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.internal.host.runner.ByteLink;
import dev.starling.internal.host.runner.MachineRunner;
import dev.starling.internal.host.runner.TimedDial;
import dev.starling.internal.host.spi.InternalWorld;
import dev.starling.overlay.live.TrafficCounter;
import dev.starling.peer.World;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Runs a Napster client in a world, with a connection to the server and a port for transfers. */
public final class NapsterPeer implements AutoCloseable {
    /** The link number of the server. */
    private static final int SERVER = 0;

    private static final int CABLE = 8;

    /** Receives the client's events, on any thread. */
    public interface Listener {
        /** Reports the results of a search, which may be empty. */
        void found(NapsterPeer peer, NapsterEvent.Found found);

        /** Reports that the uploader has accepted a download. */
        void accepted(NapsterPeer peer, NapsterMessage.DownloadAccepted where);

        /** Reports a successful login. */
        default void loggedIn(NapsterPeer peer) {}

        /** Reports each message from the server before it is handled. */
        default void onMessage(NapsterPeer peer, NapsterMessage message) {}

        /** Reports that the server is unreachable or has disconnected. */
        default void alone(NapsterPeer peer, String why) {}

        /** Reports a failed login, search or download. */
        default void failed(NapsterPeer peer, String what, String why) {}
    }

    /**
     * A client's identity and network settings.
     *
     * @param nick the nickname, without spaces
     * @param listen the address for transfers
     * @param firewalled whether it accepts no connections and pushes its files instead
     * @param nearby whether to dial private addresses that the server supplies
     * @param bypassProxy whether a {@link NapsterSession} runs although the environment names a SOCKS proxy
     */
    public record Self(String nick, Multiaddr listen, boolean firewalled, boolean nearby, boolean bypassProxy) {
        /** Creates the settings of a client that refuses to bypass a proxy. */
        public Self(String nick, Multiaddr listen, boolean firewalled, boolean nearby) {
            this(nick, listen, firewalled, nearby, /* bypassProxy= */ false);
        }
    }

    public final int number;
    public final LinkDriver links;
    private final Endpoint server;
    private final Self self;
    private final List<NapsterMessage.Tune> tunes;
    private final int port;
    private final NapsterTransfers transfers;
    private final TrafficCounter traffic;
    private final Listener listener;
    private final AtomicReference<@Nullable ByteLink> up = new AtomicReference<>();
    private volatile boolean keepsAlive;
    private final AtomicBoolean loggedIn = new AtomicBoolean();
    private final MachineRunner<
                    OverlayInput<NapsterMessage, NapsterCommand>, OverlayOutput<NapsterMessage, NapsterEvent>>
            run;

    /**
     * Creates a client with a generated nickname, without logging in.
     *
     * @param tunes the files that it announces to the server
     * @param files the files that it serves
     */
    public NapsterPeer(
            World world,
            int number,
            String listenHost,
            Endpoint server,
            List<NapsterMessage.Tune> tunes,
            ServedFiles files,
            SplittableRandom random,
            TrafficCounter traffic,
            Listener listener) {
        this(
                world,
                number,
                new Self(nick(number), Multiaddr.parse("/ip4/" + listenHost + "/tcp/0"), false, true),
                server,
                tunes,
                files,
                random,
                traffic,
                listener);
    }

    /** Creates a client with a given identity. */
    public NapsterPeer(
            World world,
            int number,
            Self self,
            Endpoint server,
            List<NapsterMessage.Tune> tunes,
            ServedFiles files,
            SplittableRandom random,
            TrafficCounter traffic,
            Listener listener) {
        this.self = self;
        this.number = number;
        this.server = server;
        this.traffic = traffic;
        this.listener = listener;
        this.tunes = List.copyOf(tunes);
        links = InternalWorld.of(world).newLinkDriver();
        transfers = new NapsterTransfers(links, self, server, files, this::send);
        port = links.listen(self.listen, link -> ByteLink.begin(link, transfers.inbound()))
                .addresses()
                .getFirst()
                .endpoint()
                .orElseThrow()
                .port();
        run = new MachineRunner<>(world, new NapsterClient(SERVER), new OverlayInput.Tick<>(), random, this::perform);
        run.start("napster client " + number);
    }

    public static String nick(int number) {
        return "peer" + number;
    }

    public String nick() {
        return self.nick;
    }

    /** Returns a connector for downloading a file from its owner. */
    public SourceConnector connector(String nick, String file, long bytes) {
        return transfers.connector(nick, file, bytes, () -> fetch(nick, file));
    }

    public boolean isLoggedIn() {
        return loggedIn.get();
    }

    /** Enables the {@link KeepAlive}. Call it once, before {@link #join}. */
    void keepAlive() {
        keepsAlive = true;
        links.hostLoop().execute(this::sendKeepAlive);
    }

    private void sendKeepAlive() {
        if (loggedIn.get()) {
            send(KeepAlive.REQUEST);
        }
        if (keepsAlive) {
            links.hostLoop().timer(this::sendKeepAlive).at(links.hostLoop().nowNs() + KeepAlive.INTERVAL.toNanos());
        }
    }

    private void restartTimeout() {
        ByteLink link = up.get();
        if (keepsAlive && link != null) {
            link.abortAfter(KeepAlive.TIMEOUT);
        }
    }

    /** Connects to the server, logs in and announces the shared files. */
    public void join() {
        TimedDial.begin(
                links,
                server,
                link -> {
                    ByteLink made = ByteLink.begin(
                            link,
                            new NapsterLinkHandler(
                                    this::received, () -> serverGone("the connection was closed or has timed out")));
                    up.set(made);
                    restartTimeout();
                    run.submitUnbounded(new OverlayInput.LinkUp<>(SERVER));
                    run.submit(new OverlayInput.Command<>(new NapsterCommand.Enter(new NapsterMessage.Login(
                            self.nick,
                            "x",
                            self.firewalled ? 0 : port,
                            keepsAlive ? KeepAlive.PROGRAM : "starling",
                            CABLE))));
                    return made;
                },
                (code, reason) -> serverGone(reason));
    }

    /** Disconnects from the server, which is reported like a disconnect by the server. */
    public void leave() {
        ByteLink gone = up.get();
        if (gone != null) {
            gone.abort();
        }
    }

    private void received(NapsterMessage message) {
        restartTimeout();
        listener.onMessage(this, message);
        if (!(message instanceof NapsterMessage.Other other && transfers.onPushRequest(other))) {
            run.submit(new OverlayInput.Received<>(SERVER, message));
        }
    }

    private void serverGone(String why) {
        loggedIn.set(false);
        up.set(null);
        run.submitUnbounded(new OverlayInput.LinkDown<>(SERVER));
        listener.alone(this, why);
    }

    /**
     * Starts a search.
     *
     * @throws IllegalArgumentException if the query is too long or contains a quote
     */
    public void search(String words) {
        NapsterCodec.encode(new NapsterMessage.Search(words, 1, List.of()));
        run.submit(new OverlayInput.Command<>(new NapsterCommand.Find(words)));
    }

    public void fetch(String nick, String file) {
        run.submit(new OverlayInput.Command<>(new NapsterCommand.Fetch(nick, file)));
    }

    private void perform(OverlayOutput<NapsterMessage, NapsterEvent> output) {
        switch (output) {
            case OverlayOutput.Send<NapsterMessage, NapsterEvent> send -> send(send.message());
            case OverlayOutput.Notify<NapsterMessage, NapsterEvent> notification -> onEvent(notification.event());
        }
    }

    void send(NapsterMessage message) {
        ByteLink to = up.get();
        if (to != null) {
            NapsterCodec.answer(message).ifPresent(bytes -> {
                traffic.sent(bytes.length());
                to.send(bytes.backingArray());
            });
        }
    }

    private void onEvent(NapsterEvent event) {
        switch (event) {
            case NapsterEvent.LoggedIn e -> {
                // The files are announced at once, so that later messages follow them.
                tunes.forEach(tune -> send(new NapsterMessage.Share(tune)));
                loggedIn.set(true);
                listener.loggedIn(this);
            }
            case NapsterEvent.Found e -> listener.found(this, e);
            case NapsterEvent.Accepted e -> {
                if (!transfers.accepted(e.where())) {
                    listener.accepted(this, e.where());
                }
            }
            case NapsterEvent.Failed e -> {
                transfers.failed(e.what(), e.reason());
                listener.failed(this, e.what(), e.reason());
            }
            // The downloader connects and is then served.
            case NapsterEvent.Wanted e -> {}
            case NapsterEvent.Served e -> {}
        }
    }

    /** Closes all sockets without notice, as if the process had been killed. */
    @Override
    public void close() {
        keepsAlive = false;
        run.close();
        links.close();
    }
}
