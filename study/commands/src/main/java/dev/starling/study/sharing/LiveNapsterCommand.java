package dev.starling.study.sharing;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.StopSignal;
import dev.starling.cli.frame.TerminalText;
import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import dev.starling.filesharing.napster.live.NapsterPeer;
import dev.starling.filesharing.napster.live.NapsterServerRunner;
import dev.starling.filesharing.napster.live.NapsterSession;
import dev.starling.filesharing.transfer.Downloads;
import dev.starling.filesharing.transfer.FoundFile;
import dev.starling.filesharing.transfer.SharedFiles;
import dev.starling.overlay.live.TrafficCounter;
import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code starling napster}. */
@Command(
        header = "Share, search for and download files with Napster, or run its server.",
        description = {
            "The server indexes the shared files, and users download directly from each other. Runs until"
                    + " Ctrl-C. Type search WORDS, get N, peers or quit.",
            "",
            "With --json {\"event\":\"listening\",\"address\"} for a server, {\"event\":\"joined\",\"server\",\"nick\",\"files\"},"
                    + " {\"event\":\"found\",\"number\",\"name\",\"bytes\",\"owner\"}, {\"event\":\"received\",\"path\",\"bytes\",\"checked\"}."
        },
        footer = {
            "  starling napster --serve",
            "  starling napster music/ --server 192.0.2.7:8888 --nick anna",
            "  starling napster --server 192.0.2.7:8888 --search moonlight --get"
        })
public final class LiveNapsterCommand extends CliCommand {
    private static final String SERVER = "0.0.0.0:8888";
    private static final String ANYWHERE = "0.0.0.0:0";
    private static final int NICK_CHARS = 64;

    @Parameters(
            arity = "0..1",
            paramLabel = "FOLDER",
            description = "Folder whose files any user can search for and download.")
    private @Nullable Path folder;

    @Option(
            names = "--server",
            paramLabel = "HOST:PORT",
            order = 1,
            description = "The Napster server to join. Required unless --serve is given.")
    private @Nullable String server;

    @Option(names = "--serve", order = 2, description = "Run a Napster server instead of a client.")
    private boolean serve;

    @Option(
            names = "--nick",
            paramLabel = "NAME",
            order = 3,
            description = "Your user name on the server. Default: \"starling\" followed by a number.")
    private @Nullable String nick;

    @Option(
            names = "--listen",
            paramLabel = "ADDRESS:PORT",
            order = 4,
            description = "Address to listen on. Default: any free port, or " + SERVER + " with --serve.")
    private @Nullable String listen;

    @Mixin
    private final SharingOptions options = new SharingOptions();

    public LiveNapsterCommand(Shell shell) {
        super(shell);
    }

    @Override
    public void checkValues() {
        if (nick != null && (nick.length() > NICK_CHARS || !nick.matches("[A-Za-z0-9_\\[\\]{}@^!$-]+"))) {
            throw usage("--nick must have 1 to " + NICK_CHARS + " letters, digits or _[]{}-@^!$, not \"" + nick + "\"");
        }
        options.checkSearch(this);
        if (listen != null) {
            SharingOptions.listen(this, listen);
        }
    }

    @Override
    public int run(Console console) {
        options.check(this);
        if (serve == (server != null)) {
            throw usage("specify either --server HOST:PORT to join a server, or --serve to run one");
        }
        if (serve && (folder != null || nick != null || options.search != null || options.firewalled)) {
            throw usage("a server does not share or search files; for that, run a separate  starling napster --server");
        }
        checkValues();
        StopSignal stop = shell().handleSignals();
        try (World world = shell().worlds().open(console::note)) {
            return server == null ? serve(world, stop, console) : join(server, world, stop, console);
        } catch (PeerException e) {
            throw SharingOptions.failure(e);
        }
    }

    private int serve(World world, StopSignal stop, Console console) {
        Multiaddr at = SharingOptions.listen(this, listen == null ? SERVER : listen);
        try (NapsterServerRunner hub = new NapsterServerRunner(world, at, random(), new TrafficCounter())) {
            String address = hub.address().toString();
            console.result(() -> new ListeningEvent(address), () -> "listening at " + address);
            stop.await();
            throw new IllegalStateException("StopSignal.await ends only by throwing");
        }
    }

    private static SplittableRandom random() {
        return new SplittableRandom(new SecureRandom().nextLong());
    }

    private int join(String at, World world, StopSignal stop, Console console) {
        Endpoint to = SharingOptions.remoteEndpoint(this, shell(), "--server", at);
        String name = nick == null ? "starling" + (1000 + new SecureRandom().nextInt(9000)) : nick;
        Multiaddr own = SharingOptions.listen(this, listen == null ? ANYWHERE : listen);
        SharingSession session = new SharingSession(shell(), console, stop, world, options, "--server");
        Optional<SharedFiles> shared = session.share(folder, SharedFiles::napster);
        NapsterNetwork live = new NapsterNetwork(session.results(), session.findings(), to, name);
        List<String> unshareable = new ArrayList<>();
        try (NapsterSession member = new NapsterSession(
                world,
                new NapsterPeer.Self(name, own, options.firewalled, options.nearby, options.bypassProxy),
                to,
                shared,
                unshareable::add,
                random(),
                live)) {
            session.notShared(unshareable);
            live.begin(member);
            return session.run(live, shared.isPresent());
        } finally {
            shared.ifPresent(SharedFiles::close);
        }
    }

    /** Adapts a Napster client to the session, and prints its events. */
    private static final class NapsterNetwork implements SharingNetwork, NapsterSession.Listener {
        private final ResultPrinter results;
        private final SearchResults findings;
        private final Endpoint server;
        private final String nick;
        private volatile @Nullable NapsterSession member;

        NapsterNetwork(ResultPrinter results, SearchResults findings, Endpoint server, String nick) {
            this.results = results;
            this.findings = findings;
            this.server = server;
            this.nick = nick;
        }

        void begin(NapsterSession made) {
            member = made;
            made.join();
        }

        private NapsterSession up() {
            NapsterSession made = member;
            if (made == null) {
                throw new IllegalStateException("the client has not been started");
            }
            return made;
        }

        @Override
        public boolean isConnected() {
            return up().isLoggedIn();
        }

        @Override
        public void search(String words) {
            up().search(words);
        }

        @Override
        public Downloads.Protocol protocol() {
            return up().protocol();
        }

        @Override
        public List<String> peers() {
            return up().isLoggedIn() ? List.of("the server " + server) : List.of();
        }

        @Override
        public void found(FoundFile file) {
            findings.add(file);
        }

        @Override
        public void resultLimitReached(int limit) {
            results.noteResultLimit("the server", limit);
        }

        @Override
        public void searched() {
            findings.end();
        }

        @Override
        public void joined(int files) {
            results.print(
                    () -> new JoinedEvent(server.toString(), nick, files),
                    () -> "joined " + server + " as " + nick + ", sharing "
                            + (files == 1 ? "1 file" : files + " files"));
        }

        @Override
        public void notTaken(String why) {
            results.note(TerminalText.inline(why));
        }

        @Override
        public void alone(String why) {
            results.noteRetry("the server " + server + " is unreachable", server, why);
        }

        @Override
        public void refused(String why) {
            results.stop()
                    .because(new CommandFailed("the server refused the login: " + TerminalText.inline(why)
                            + "; try another --nick or --server"));
        }
    }

    record ListeningEvent(String address) implements JsonEvent {}

    record JoinedEvent(String server, String nick, int files) implements JsonEvent {}
}
