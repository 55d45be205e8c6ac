package dev.starling.study.sharing;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.StopSignal;
import dev.starling.cli.frame.TerminalText;
import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import dev.starling.filesharing.gnutella.live.GnutellaClient;
import dev.starling.filesharing.gnutella.live.GnutellaClient.Position;
import dev.starling.filesharing.transfer.Downloads;
import dev.starling.filesharing.transfer.FoundFile;
import dev.starling.filesharing.transfer.SharedFiles;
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

/** {@code starling gnutella}. */
@Command(
        header = "Share, search for and download files with Gnutella.",
        description = {
            "Joins a serverless network of Starling or other Gnutella programs, and runs until"
                    + " Ctrl-C. Type search WORDS, get N, peers or quit.",
            "",
            "With --json {\"event\":\"listening\",\"address\",\"role\",\"files\"}, {\"event\":\"neighbour\",\"address\",\"role\",\"program\"},"
                    + " {\"event\":\"found\",\"number\",\"name\",\"bytes\",\"owner\",\"sha1\"},"
                    + " {\"event\":\"received\",\"path\",\"bytes\",\"checked\"}."
        },
        footer = {
            "  starling gnutella music/ --listen 192.0.2.7:6346",
            "  starling gnutella --connect 192.0.2.7:6346 --search moonlight --get"
        })
public final class LiveGnutellaCommand extends CliCommand {
    private static final String LISTEN = "0.0.0.0:6346";
    private static final String ANYWHERE = "0.0.0.0:0";

    @Parameters(
            arity = "0..1",
            paramLabel = "FOLDER",
            description = "Folder whose files any peer can search for and download.")
    private @Nullable Path folder;

    @Option(
            names = "--connect",
            paramLabel = "HOST:PORT",
            order = 1,
            description = "Gnutella peer through which to join the network; may be repeated.")
    private List<String> connect = new ArrayList<>();

    @Option(
            names = "--listen",
            paramLabel = "ADDRESS:PORT",
            order = 2,
            description = "Address to listen on. Default: " + LISTEN + ", or any port if it is taken.")
    private @Nullable String listen;

    @Option(
            names = "--role",
            paramLabel = "ROLE",
            order = 3,
            description =
                    "This node's role: leaf (searches through ultrapeers), ultrapeer"
                            + " (forwards searches for others), or servent (protocol 0.4,"
                            + " where all peers are equal). Default: ultrapeer, or leaf if --connect is combined with --search or --firewalled.")
    private @Nullable Position position;

    @Mixin
    private final SharingOptions options = new SharingOptions();

    public LiveGnutellaCommand(Shell shell) {
        super(shell);
    }

    @Override
    public void checkValues() {
        options.checkSearch(this);
        if (listen != null) {
            SharingOptions.listen(this, listen);
        }
    }

    @Override
    public int run(Console console) {
        options.check(this);
        Position own = position != null
                ? position
                : Position.byDefault(connect.isEmpty(), options.search == null && !options.firewalled);
        if (own == Position.LEAF && connect.isEmpty()) {
            throw usage(
                    "a node with --role leaf searches through an ultrapeer, so it needs --connect HOST:PORT with the address of one");
        }
        Multiaddr wanted = SharingOptions.listen(this, listen == null ? LISTEN : listen);
        List<Endpoint> first = connect.stream()
                .map(one -> SharingOptions.remoteEndpoint(this, shell(), "--connect", one))
                .toList();
        StopSignal stop = shell().handleSignals();
        try (World world = shell().worlds().open(console::note)) {
            SharingSession session = new SharingSession(shell(), console, stop, world, options, "--connect");
            Optional<SharedFiles> shared = session.share(folder, SharedFiles::new);
            try (GnutellaNetwork live = new GnutellaNetwork(session.results(), session.findings(), first)) {
                live.open(world, own, wanted, shared);
                return session.run(live, shared.isPresent());
            } finally {
                shared.ifPresent(SharedFiles::close);
            }
        } catch (PeerException e) {
            throw SharingOptions.failure(e);
        }
    }

    /** Adapts a Gnutella node to the session, and prints its events. */
    private final class GnutellaNetwork implements SharingNetwork, GnutellaClient.Listener, AutoCloseable {
        private final ResultPrinter results;
        private final SearchResults findings;
        private final List<Endpoint> first;
        private final List<Endpoint> unreachable = new ArrayList<>();
        private volatile @Nullable GnutellaClient member;

        GnutellaNetwork(ResultPrinter results, SearchResults findings, List<Endpoint> first) {
            this.results = results;
            this.findings = findings;
            this.first = first;
        }

        void open(World world, Position own, Multiaddr wanted, Optional<SharedFiles> shared) {
            GnutellaClient made;
            try {
                made = member(world, own, wanted, shared);
            } catch (PeerException taken) {
                if (listen != null) {
                    throw taken;
                }
                made = member(world, own, SharingOptions.listen(LiveGnutellaCommand.this, ANYWHERE), shared);
            }
            member = made;
            Endpoint at = made.address();
            int files = shared.map(SharedFiles::files).orElse(0);
            results.print(
                    () -> new ListeningEvent(at.toString(), own.toString(), files),
                    () -> "listening at " + at + " as " + own + ", sharing "
                            + (files == 1 ? "1 file" : files + " files"));
            shared.ifPresent(SharedFiles::digesting);
            made.join();
        }

        private GnutellaClient member(World world, Position own, Multiaddr at, Optional<SharedFiles> shared) {
            return new GnutellaClient(
                    world,
                    new GnutellaClient.Settings(
                            own, at, first, options.firewalled, options.nearby, options.bypassProxy),
                    shared,
                    new SplittableRandom(new SecureRandom().nextLong()),
                    this);
        }

        private GnutellaClient up() {
            GnutellaClient made = member;
            if (made == null) {
                throw new IllegalStateException("the node has not been started");
            }
            return made;
        }

        @Override
        public boolean isConnected() {
            return !up().neighbours().isEmpty();
        }

        @Override
        public void search(String words) {
            up().search(words);
        }

        @Override
        public Downloads.Protocol protocol() {
            return Downloads::gnutella;
        }

        @Override
        public List<String> peers() {
            return up().neighbours().stream().map(LiveGnutellaCommand::text).toList();
        }

        @Override
        public void found(FoundFile file) {
            findings.add(file);
        }

        @Override
        public void resultLimitReached(int limit) {
            results.noteResultLimit("a peer", limit);
        }

        @Override
        public void met(GnutellaClient.Neighbour neighbour) {
            if (results.json()) {
                results.print(
                        () -> new NeighbourEvent(
                                neighbour.address().toString(),
                                neighbour.position().toString(),
                                neighbour.program()),
                        () -> "");
            } else {
                results.note("connected: " + text(neighbour));
            }
        }

        @Override
        public void lost(GnutellaClient.Neighbour neighbour) {
            results.note("disconnected: " + neighbour.address());
        }

        @Override
        public void refused(Endpoint other, String why) {
            synchronized (unreachable) {
                if (!first.contains(other) || unreachable.contains(other)) {
                    return;
                }
                unreachable.add(other);
            }
            results.noteRetry("cannot connect to " + other, other, why);
        }

        @Override
        public void close() {
            GnutellaClient made = member;
            if (made != null) {
                made.close();
            }
        }
    }

    private static String text(GnutellaClient.Neighbour neighbour) {
        return neighbour.address() + ", " + neighbour.position()
                + (neighbour.program().isEmpty() ? "" : ", " + TerminalText.inline(neighbour.program()));
    }

    record ListeningEvent(String address, String role, int files) implements JsonEvent {}

    record NeighbourEvent(String address, String role, String program) implements JsonEvent {}
}
