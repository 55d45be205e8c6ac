package dev.starling.programs.napster;

import dev.starling.core.Endpoint;
import dev.starling.core.OverlayInput;
import dev.starling.core.OverlayOutput;
import dev.starling.encoding.Multiaddr;
import dev.starling.napster.NapsterClient;
import dev.starling.napster.NapsterCodec;
import dev.starling.napster.NapsterCommand;
import dev.starling.napster.NapsterEvent;
import dev.starling.napster.NapsterMessage;
import dev.starling.peer.World;
import dev.starling.peer.link.LinkDriver;
import dev.starling.programs.ByteLink;
import dev.starling.programs.MachineRun;
import dev.starling.programs.TimelyDial;
import dev.starling.programs.Traffic;
import dev.starling.programs.transfer.OwnFiles;
import dev.starling.programs.transfer.Way;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** A Napster client on a host of its own: a connection to the server, a port for who fetches its files. */
public final class NapsterPeer implements AutoCloseable {
    /** What the machine calls the server. */
    private static final int SERVER = 0;

    private static final int CABLE = 8;

    /** What it tells; on any thread. */
    public interface Watch {
        /** A search is over; its results may be none. */
        void found(NapsterPeer peer, NapsterEvent.Found found);

        /** The uploader agreed to a download. */
        void accepted(NapsterPeer peer, NapsterMessage.DownloadAccepted where);

        /** The server has let it in. */
        default void loggedIn(NapsterPeer peer) {}

        /** Something that the server has said, before anything is made of it. */
        default void heard(NapsterPeer peer, NapsterMessage message) {}

        /** The server is gone, or was not there. */
        default void alone(NapsterPeer peer, String why) {}

        /** A login, a search or a download came to nothing. */
        default void failed(NapsterPeer peer, String what, String why) {}
    }

    /**
     * Who it is.
     *
     * @param nick without blanks
     * @param listen where others fetch its files
     * @param firewalled whether nobody can connect there: it connects to those who want its files
     * @param nearby whether it does so at private addresses, too, that the server names
     */
    public record Self(String nick, Multiaddr listen, boolean firewalled, boolean nearby) {}

    public final int number;
    public final LinkDriver links;
    private final Endpoint server;
    private final Self self;
    private final List<NapsterMessage.Tune> tunes;
    private final int port;
    private final NapsterCalls calls;
    private final Traffic traffic;
    private final Watch watch;
    private final AtomicReference<@Nullable ByteLink> up = new AtomicReference<>();
    private final AtomicBoolean loggedIn = new AtomicBoolean();
    private final MachineRun<OverlayInput<NapsterMessage, NapsterCommand>, OverlayOutput<NapsterMessage, NapsterEvent>>
            run;

    /**
     * A client that has not logged in.
     *
     * @param tunes what it tells the server that it has
     * @param files what it gives to those who found it
     */
    public NapsterPeer(
            World world,
            int number,
            String listenHost,
            Endpoint server,
            List<NapsterMessage.Tune> tunes,
            OwnFiles files,
            SplittableRandom random,
            Traffic traffic,
            Watch watch) {
        this(
                world,
                number,
                new Self(nick(number), Multiaddr.parse("/ip4/" + listenHost + "/tcp/0"), false, true),
                server,
                tunes,
                files,
                random,
                traffic,
                watch);
    }

    /** The same by its own name. */
    public NapsterPeer(
            World world,
            int number,
            Self self,
            Endpoint server,
            List<NapsterMessage.Tune> tunes,
            OwnFiles files,
            SplittableRandom random,
            Traffic traffic,
            Watch watch) {
        this.self = self;
        this.number = number;
        this.server = server;
        this.traffic = traffic;
        this.watch = watch;
        this.tunes = List.copyOf(tunes);
        links = world.links();
        calls = new NapsterCalls(links, self, server, files, this::say);
        port = links.listen(self.listen, link -> ByteLink.begin(link, calls.taken()))
                .addresses()
                .getFirst()
                .endpoint()
                .orElseThrow()
                .port();
        run = new MachineRun<>(world, new NapsterClient(SERVER), new OverlayInput.Tick<>(), random, this::perform);
        run.start("napster client " + number);
    }

    public static String nick(int number) {
        return "peer" + number;
    }

    public String nick() {
        return self.nick;
    }

    /** How to get a file that was found at somebody. */
    public Way way(String nick, String file, long bytes) {
        return calls.way(nick, file, bytes, () -> fetch(nick, file));
    }

    public boolean isLoggedIn() {
        return loggedIn.get();
    }

    /** Connects to the server, logs in, and says what it shares. */
    public void join() {
        TimelyDial.begin(
                links,
                server,
                link -> {
                    ByteLink made = ByteLink.begin(
                            link,
                            new NapsterTalk(this::received, () -> serverGone("the server closed the connection")));
                    up.set(made);
                    run.give(new OverlayInput.LinkUp<>(SERVER));
                    run.give(new OverlayInput.Command<>(new NapsterCommand.Enter(
                            new NapsterMessage.Login(self.nick, "x", self.firewalled ? 0 : port, "starling", CABLE))));
                    return made;
                },
                (code, reason) -> serverGone(reason));
    }

    /** Ends the connection to the server, which is told as if that had done it. */
    public void leave() {
        ByteLink gone = up.get();
        if (gone != null) {
            gone.abort();
        }
    }

    private void received(NapsterMessage message) {
        watch.heard(this, message);
        if (!(message instanceof NapsterMessage.Other other && calls.asked(other))) {
            run.give(new OverlayInput.Received<>(SERVER, message));
        }
    }

    private void serverGone(String why) {
        loggedIn.set(false);
        up.set(null);
        run.give(new OverlayInput.LinkDown<>(SERVER));
        watch.alone(this, why);
    }

    /** @throws IllegalArgumentException for words that no message can say: too many, or with a quote */
    public void search(String words) {
        NapsterCodec.encode(new NapsterMessage.Search(words, 1, List.of()));
        run.give(new OverlayInput.Command<>(new NapsterCommand.Find(words)));
    }

    public void fetch(String nick, String file) {
        run.give(new OverlayInput.Command<>(new NapsterCommand.Fetch(nick, file)));
    }

    private void perform(OverlayOutput<NapsterMessage, NapsterEvent> output) {
        switch (output) {
            case OverlayOutput.Send<NapsterMessage, NapsterEvent> send -> say(send.message());
            case OverlayOutput.Notify<NapsterMessage, NapsterEvent> told -> told(told.event());
        }
    }

    void say(NapsterMessage message) {
        ByteLink to = up.get();
        if (to != null) {
            NapsterCodec.answer(message).ifPresent(bytes -> {
                traffic.sent(bytes.length());
                to.send(bytes.shared());
            });
        }
    }

    private void told(NapsterEvent event) {
        switch (event) {
            case NapsterEvent.LoggedIn e -> {
                // At once, so that what is said from now on comes behind them.
                tunes.forEach(tune -> say(new NapsterMessage.Share(tune)));
                loggedIn.set(true);
                watch.loggedIn(this);
            }
            case NapsterEvent.Found e -> watch.found(this, e);
            case NapsterEvent.Accepted e -> {
                if (!calls.accepted(e.where())) {
                    watch.accepted(this, e.where());
                }
            }
            case NapsterEvent.Failed e -> {
                calls.failed(e.what(), e.reason());
                watch.failed(this, e.what(), e.reason());
            }
            // Who wants a file connects, and is served.
            case NapsterEvent.Wanted e -> {}
            case NapsterEvent.Served e -> {}
        }
    }

    /** Ends as a killed process does: its sockets close. */
    @Override
    public void close() {
        run.close();
        links.close();
    }
}
