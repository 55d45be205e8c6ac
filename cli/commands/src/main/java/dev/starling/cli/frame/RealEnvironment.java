package dev.starling.cli.frame;

import dev.starling.cli.terminal.OutputKind;
import dev.starling.cli.terminal.StandardDescriptor;
import dev.starling.core.IpAddress;
import dev.starling.documents.BrowserRooms;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.KeyFormat;
import dev.starling.internal.documents.web.ExportedRoomPage;
import dev.starling.internal.host.platform.Platform;
import dev.starling.internal.http.address.HostAddresses;
import dev.starling.internal.http.site.MonitoringServer;
import dev.starling.internal.sockets.version.BuildVersion;
import dev.starling.internal.store.disk.HomeFolder;
import dev.starling.internal.store.state.KeyFile;
import dev.starling.internal.store.state.RunningPeers;
import dev.starling.internal.torrent.disk.SeededFiles;
import dev.starling.internal.transfer.disk.LocalContents;
import dev.starling.internal.transfer.web.FilePage;
import dev.starling.internal.transfer.web.MailboxWebServer;
import dev.starling.net.RealWorld;
import dev.starling.net.StateFolder;
import dev.starling.net.web.RoomPage;
import dev.starling.net.web.RoomServer;
import dev.starling.node.monitoring.MonitoringEndpoints;
import dev.starling.node.profile.UserFolders;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerStore;
import dev.starling.peer.World;
import dev.starling.transfer.DownloadFolder;
import dev.starling.transfer.FolderWalk;
import dev.starling.transfer.Listing;
import dev.starling.transfer.Mailboxes;
import dev.starling.transfer.Store;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/** The real environment: sockets, the wall clock, the disk and the process's signals. */
public final class RealEnvironment implements CommandEnvironment {
    private final Runnable prepared;

    public RealEnvironment() {
        this(() -> {});
    }

    private RealEnvironment(Runnable prepared) {
        this.prepared = prepared;
    }

    /** Starts preloading the network stack, for a command that opens a host at once. */
    public static RealEnvironment withPreloading() {
        return new RealEnvironment(NetworkPreloader.begin(RealWorld::open)::await);
    }

    static BuildInfo buildInfo() {
        return new BuildInfo(BuildVersion.CURRENT.version(), BuildVersion.CURRENT.commit());
    }

    @Override
    public World open(Consumer<String> problems) {
        return open(problems, TlsFiles.NONE);
    }

    @Override
    public World open(Consumer<String> problems, TlsFiles files) {
        return open(problems, () -> {}, files);
    }

    @Override
    public World open(Consumer<String> problems, Runnable broken, TlsFiles files) {
        prepared.run();
        if (Platform.current().hasScopedResolvers()) {
            MacDnsWarning.LOGGER.setLevel(Level.SEVERE);
        }
        RealWorld world = RealWorld.open((text, cause) -> problems.accept(
                        text + " (" + (cause instanceof PeerException ? cause.getMessage() : cause) + ")"))
                .onInvariantViolation(peer -> broken.run())
                // Most commands report these problems themselves, in terms of their options. The others redirect their
                // peer's log.
                .onProblem((level, message) -> {});
        if (files.certificate() != null) {
            world.certificate(files.certificate(), files.key());
        }
        return files.trusted() == null ? world : world.trustCertificates(files.trusted());
    }

    @Override
    public void logProblems(World world, BiConsumer<System.Logger.Level, String> listener) {
        if (world instanceof RealWorld real) {
            real.onProblem(listener);
        }
    }

    /**
     * On macOS, Netty warns that it lacks the native library for the system's per-domain name servers. Starling resolves addresses with the
     * system's resolver, and needs Netty only for the TXT records of bootstrap lists, for which the primary servers suffice.
     */
    private static final class MacDnsWarning {
        /** The log manager holds loggers only weakly, and would forget the level. */
        static final Logger LOGGER = Logger.getLogger("io.netty.resolver.dns.DnsServerAddressStreamProviders");

        private MacDnsWarning() {}
    }

    @Override
    public State state(Path folder, Consumer<String> warnings) {
        return new Folder(StateFolder.open(folder, warnings));
    }

    @Override
    public Optional<IpAddress> lookUp(String host) {
        return HostAddresses.lookUp(host);
    }

    @Override
    public List<IpAddress> ownAddresses() {
        return HostAddresses.localAddresses();
    }

    @Override
    public String ownName() {
        return HostAddresses.localHostName();
    }

    @Override
    public OutputKind outputKind() {
        return OutputKind.ofProcess();
    }

    @Override
    public boolean isInteractive() {
        return StandardDescriptor.IN.isTerminal();
    }

    @Override
    public void signalsTo(StopSignal stop) {
        Signals.install(stop);
    }

    @Override
    public boolean hangupTo(Runnable reload) {
        return Signals.onHangup(reload);
    }

    @Override
    public WebServer startMonitoring(String host, int port, Function<String, MonitoringEndpoints.Response> responses) {
        try {
            return new OpenMonitoringServer(MonitoringServer.open(
                    host,
                    port,
                    responses.andThen(
                            one -> new MonitoringServer.Response(one.status(), one.contentType(), one.body()))));
        } catch (IOException e) {
            throw new CommandFailed("cannot serve metrics on " + host + ", port " + port + ": " + e.getMessage()
                    + "; give --metrics an address of this machine and a free port");
        }
    }

    private record OpenMonitoringServer(MonitoringServer server) implements WebServer {
        @Override
        public int port() {
            return server.port();
        }

        @Override
        public void close() {
            server.close();
        }
    }

    @Override
    public StatusRegistration serveStatus(
            Map<String, String> environment, @Nullable Path state, Supplier<String> status) {
        Optional<RunningPeers.Answering> ofUser = peersOfUser(environment).serveStatus(status);
        Optional<RunningPeers.Answering> ofState = Optional.ofNullable(state)
                .flatMap(folder -> RunningPeers.inStateFolder(folder).serveStatus(status));
        return () -> {
            ofUser.ifPresent(RunningPeers.Answering::close);
            ofState.ifPresent(RunningPeers.Answering::close);
        };
    }

    /** A service or a container may have a profile but no home folder. */
    private static RunningPeers peersOfUser(Map<String, String> environment) {
        return UserFolders.of(environment)
                .filter(_ -> HomeFolder.runtime(environment).isEmpty())
                .map(profile -> RunningPeers.inStateFolder(profile.data()))
                .orElseGet(() -> new RunningPeers(environment));
    }

    @Override
    public FileAccess files() {
        return new FileAccess() {
            @Override
            public Offer offer(List<Path> paths, FolderWalk rules) {
                LocalContents contents = LocalContents.of(paths, rules);
                return new Offer(contents, contents.hiddenEntries(), contents.numberedEntries());
            }

            @Override
            public Store.Part openExisting(Path path, Listing listing, int pieces) {
                return SeededFiles.of(path, listing, pieces);
            }

            @Override
            public DownloadTarget downloadTarget(Path folder, String offered) {
                return new RealDownloadTarget(DownloadFolder.of(folder, offered));
            }

            @Override
            public DownloadTarget downloadTarget(Path target) {
                return new RealDownloadTarget(DownloadFolder.at(target));
            }
        };
    }

    private record RealDownloadTarget(DownloadFolder store) implements FileAccess.DownloadTarget {
        @Override
        public Path target() {
            return store.target();
        }

        @Override
        public boolean exists() {
            return store.exists();
        }

        @Override
        public boolean hasPartialDownload() {
            return store.hasPartialDownload();
        }

        @Override
        public boolean wouldOverwrite(Listing listing) {
            return store.hasConflictingFiles(listing);
        }

        @Override
        public FileAccess.DownloadTarget withUnusedName() {
            return new RealDownloadTarget(store.withUnusedName());
        }
    }

    @Override
    public Statuses running(Map<String, String> environment, @Nullable Path state, Duration timeout) {
        List<RunningPeers> folders = new ArrayList<>();
        folders.add(state == null ? peersOfUser(environment) : RunningPeers.inStateFolder(state));
        if (state == null && HomeFolder.variable(environment, "XDG_RUNTIME_DIR").isPresent()) {
            // A system service of this user has no runtime folder.
            folders.add(new RunningPeers(Map.of("HOME", environment.getOrDefault("HOME", ""))));
        }
        List<RunningPeers.Survey> surveys =
                folders.stream().map(peers -> peers.queryStatus(timeout)).toList();
        return new Statuses(
                surveys.stream().flatMap(survey -> survey.answers().stream()).toList(),
                surveys.stream().flatMap(survey -> survey.problems().stream()).toList());
    }

    @Override
    public WebServer startServer(Mailboxes mailboxes, String host, int port) {
        try {
            MailboxWebServer server = MailboxWebServer.open(mailboxes, host, port);
            return new WebServer() {
                @Override
                public int port() {
                    return server.port();
                }

                @Override
                public void close() {
                    server.close();
                }
            };
        } catch (IOException e) {
            throw new CommandFailed("cannot listen on " + host + ", port " + port + ": " + e.getMessage()
                    + "; choose another port with --mailbox");
        }
    }

    @Override
    public Map<String, byte[]> staticRoomPage() {
        return ExportedRoomPage.files();
    }

    @Override
    public WebServer startServer(BrowserRooms rooms, WebServer.Settings plan) {
        AtomicInteger port = new AtomicInteger();
        Supplier<String> address = () -> plan.address().apply(String.valueOf(port.get()));
        try {
            RoomServer server = RoomServer.openWithHttps(
                    rooms,
                    RoomServer.Settings.of(plan.host(), plan.port())
                            .origins(plan.origins())
                            .refused(plan.refused()),
                    new RoomPage(address, room -> plan.picture().apply(address.get() + "/" + room), plan.ice()),
                    plan.identity());
            port.set(server.port());
            return new OpenRoomServer(server);
        } catch (IOException e) {
            throw new CommandFailed("cannot listen on " + plan.host() + ", port " + plan.port() + ": " + e.getMessage()
                    + "; choose another with --port, or --port 0 for any free port");
        }
    }

    private record OpenRoomServer(RoomServer server) implements WebServer {
        @Override
        public int port() {
            return server.port();
        }

        @Override
        public void close() {
            server.close();
        }
    }

    @Override
    public FilePageServer startFilePage(FilePageServer.Settings plan) {
        try {
            FilePage page = FilePage.open(
                    new FilePage.Settings(
                            plan.host(),
                            plan.port(),
                            plan.code(),
                            ownName(),
                            plan.into(),
                            new ListenerAdapter(plan.watch())),
                    plan.contents(),
                    plan.text(),
                    plan.hostNames());
            return new OpenFilePage(page);
        } catch (IOException e) {
            throw new CommandFailed("cannot listen on " + plan.host() + ", port " + plan.port() + ": " + e.getMessage()
                    + "; choose another with --port, or --port 0 for any free port");
        }
    }

    private record OpenFilePage(FilePage page) implements FilePageServer {
        @Override
        public boolean isUploading() {
            return page.isUploading();
        }

        @Override
        public int port() {
            return page.port();
        }

        @Override
        public void close() {
            page.close();
        }
    }

    private record ListenerAdapter(FilePageServer.Listener watch) implements FilePage.Listener {
        @Override
        public void entered(String who) {
            watch.onEntered(who);
        }

        @Override
        public void downloaded(String what, long bytes, String who) {
            watch.onDownloaded(what, bytes, who);
        }

        @Override
        public void hasAll(String who) {
            watch.onDownloadedAll(who);
        }

        @Override
        public void uploaded(String where, long bytes, String who) {
            watch.onUploaded(where, bytes, who);
        }

        @Override
        public void problem(String what) {
            watch.problem(what);
        }
    }

    @Override
    public Keys keys() {
        return new KeyFiles();
    }

    private record KeyFiles() implements Keys {
        @Override
        public Identity read(Path path, boolean evenIfLoose) {
            return KeyFile.read(path, evenIfLoose);
        }

        @Override
        public Identity decode(byte[] content, String name) {
            return KeyFile.decode(content, name);
        }

        @Override
        public void write(Path file, Identity identity, KeyFormat format, boolean replace) {
            KeyFile.write(file, identity, format, replace);
        }
    }

    private record Folder(StateFolder folder) implements State {
        @Override
        public Identity identity() {
            return folder.identity();
        }

        @Override
        public PeerStore store() {
            return folder.store();
        }

        @Override
        public void close() {
            folder.close();
        }
    }

    @Override
    public void trust(World world, @Nullable Path certificates) {
        ((RealWorld) world).trustCertificates(certificates);
    }
}
