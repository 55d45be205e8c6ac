package dev.starling.cli.topic;

import dev.starling.cli.address.IpAddressConverter;
import dev.starling.cli.address.OriginConverter;
import dev.starling.cli.address.PortConverter;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.PageHost;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.session.Admission;
import dev.starling.cli.session.DiscoveryOptions;
import dev.starling.cli.session.DrainOptions;
import dev.starling.cli.session.HostSession;
import dev.starling.cli.session.HostSettings;
import dev.starling.cli.space.RoomRequests;
import dev.starling.cli.space.SpaceSession;
import dev.starling.cli.terminal.QrCodeRenderer;
import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import dev.starling.documents.BrowserRooms;
import dev.starling.documents.Documents;
import dev.starling.documents.OpenDocument;
import dev.starling.documents.Presence;
import dev.starling.identity.Identity;
import dev.starling.internal.core.util.Ports;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.net.web.RoomPage;
import dev.starling.net.web.RoomServer;
import dev.starling.node.control.ControlFrame.Message;
import dev.starling.node.rooms.browser.WebRtcRoom;
import dev.starling.peer.Peer;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code starling cursors}. */
@Command(
        header = "Serve a shared web page with live cursors, text and drawing.",
        description = {
            "Visitors of the page can point, write, draw and chat together; press / to type at your cursor."
                    + " The printed link carries the room's secret. 'starling chat ROOM' joins the same room. No internet access is needed. If several peers serve a"
                    + " room (--mdns, --bootstrap), browsers switch to another when theirs stops. Runs until Ctrl-C.",
            "",
            "Programs with Yjs use wss://HOST:PORT/ROOM (y-websocket) or wss://HOST:PORT (y-webrtc), with ?password=SECRET."
                    + " With --json {\"event\":\"page\",\"room\",\"url\",\"port\",\"peer\",\"invitation\"} and"
                    + " {\"event\":\"people\",\"room\",\"people\",\"browsers\"}."
        },
        footer = {
            "  starling cursors kitchen",
            "  starling cursors kitchen --mdns",
            "  starling cursors --space family",
            "  starling cursors team --secret-file team.txt --origin https://example.org"
        })
public final class CursorsCommand extends CliCommand {
    private static final int PORT = 8800;
    private static final int ROOM_CHARS_MAX = 200;

    private static final long NOTE_REPEAT_NS = 60_000_000_000L;
    private static final int RECENT_NOTES_MAX = 100;
    private static final Pattern SITE =
            Pattern.compile("(?i)https?://(?:[a-z0-9.-]{1,114}|\\[[0-9a-f:.]{2,45}])(?::([1-9][0-9]{0,4}))?/?");

    private static final Pattern LOOPBACK_SITE =
            Pattern.compile("http://(localhost|127(\\.[0-9]+){3}|\\[::1])(:[0-9]+)?");

    /** The messages that were printed recently, to suppress repetitions. */
    private final Set<String> recentNotes = new HashSet<>();

    private long recentSinceNs = System.nanoTime();

    @Parameters(arity = "0..1", paramLabel = "ROOM", description = "The room's name. Default: lobby.")
    private String room = "lobby";

    @Option(
            names = "--port",
            paramLabel = "PORT",
            converter = PortConverter.class,
            order = 1,
            description = "TCP port of the web page; 0 picks a free port. Default: 8800.")
    private int port = PORT;

    @Option(
            names = "--host",
            paramLabel = "ADDRESS",
            order = 2,
            converter = IpAddressConverter.class,
            description =
                    "Local IP address to serve the page on; 127.0.0.1 restricts it to this machine. Default: all addresses.")
    private IpAddress host = IpAddress.parse(PageHost.EVERYWHERE);

    @Mixin
    private final RoomOptions roomOptions = new RoomOptions();

    @Option(
            names = "--origin",
            paramLabel = "URL",
            order = 4,
            converter = OriginConverter.class,
            description = "Allow pages of this other site (origin) to connect to the room; may be repeated.")
    private List<String> origins = new ArrayList<>();

    @Option(
            names = "--public-url",
            paramLabel = "URL",
            order = 4,
            description = "Public URL of the page if it is behind a proxy, such as https://example.org.")
    private @Nullable String publicUrl;

    @Mixin
    private final IceServers ice = new IceServers();

    @Mixin
    private final RoomWebRtcOptions webRtc = new RoomWebRtcOptions();

    @Mixin
    private final DiscoveryOptions company = new DiscoveryOptions();

    @Mixin
    private final HostSettings settings = new HostSettings();

    public CursorsCommand(Shell shell) {
        super(shell);
    }

    @Override
    public void checkValues() {
        settings.check(this);
        roomOptions.check(this, settings);
        check();
        ice.check(this);
        // The command line may add a bootstrap peer.
        webRtc.check(this, /* hasBootstrap= */ true);
    }

    @Override
    public int run(Console console) {
        checkValues();
        if (roomOptions.space != null) {
            return serveIn(roomOptions.space, console);
        }
        webRtc.check(this, company.hasBootstrap());
        if (webRtc.export(console)) {
            return ExitCode.DONE;
        }
        try (LocalRoom local = roomOptions.open(this, console, settings, room)) {
            return run(local, console);
        }
    }

    /** The process that holds the spaces serves the page. Its successor takes the same port. */
    private int serveIn(String space, Console console) {
        try (SpaceSession session = roomOptions.openSpace(
                this,
                console,
                settings,
                company,
                "--ice",
                "--turn-secret-file",
                "--export",
                "--static-url",
                "--y-webrtc")) {
            String password = roomOptions.pagePassword(this);
            checkPassword(password);
            AtomicInteger bound = new AtomicInteger();
            AtomicReference<Message> people = new AtomicReference<>();
            session.follow(
                    () -> {
                        String wanted = String.valueOf(bound.get() == 0 ? port : bound.get());
                        String url = reachedAt(RoomRequests.PORT).getFirst();
                        List<String> arguments =
                                new ArrayList<>(List.of(space, room, password, host.toString(), wanted, url));
                        arguments.addAll(allowed());
                        return SpaceSession.request(RoomRequests.PAGE, settings.timeout(), arguments);
                    },
                    event -> {
                        int number = Integer.parseInt(event.argument(0));
                        if (event.is(RoomRequests.PAGE) && bound.getAndSet(number) == 0) {
                            printInSpace(number, event.argument(1), password, console);
                        } else if (event.is(RoomRequests.PEOPLE)
                                && console.json()
                                && !event.equals(people.getAndSet(event))) {
                            console.out().lineNow(new PeopleEvent(room, number, Integer.parseInt(event.argument(1))));
                        }
                    });
            session.stop().await();
            return ExitCode.DONE;
        }
    }

    private void printInSpace(int boundPort, String peer, String password, Console console) {
        String origin = reachedAt(String.valueOf(boundPort)).getFirst();
        String rest = "/" + encoded(room) + "#" + encoded(password);
        String url = (isProtected(origin) ? origin : origin.replaceFirst("^http", "https")) + rest;
        console.note("a browser with this link acts in your name, so use it only on your own devices");
        console.result(
                () -> new PageEvent(room, url, boundPort, "/p2p/" + peer, ""),
                () -> (shell().outIsTerminal() ? qrCode(url, !isProtected(origin)) : "")
                        + console.paint().strong(url));
        if (host.toString().equals(PageHost.EVERYWHERE) && shell().errIsTerminal()) {
            console.note("here: http://localhost:" + boundPort + rest);
        }
    }

    private int run(LocalRoom local, Console console) {
        String password = local.admission().secret().orElse("");
        checkPassword(password);
        try (HostSession session = HostSession.open(shell(), console, settings, options -> {
            company.applyAt(host, options);
            local.configure(options);
        })) {
            session.drainOnSigterm(new DrainOptions());
            company.joinTopics(session.peer(), shell());
            ice.start(this, session.peer());
            Documents documents = Documents.on(session.peer()).onProblem(problem -> noteOnce(problem, console));
            try (BrowserRooms rooms = BrowserRooms.on(
                            session.peer(),
                            options -> options.secretResolver(
                                            (name, given) -> open(session, documents, local, name, given))
                                    .signallingPasswords(given -> isAuthorized(given, password))
                                    // With a lower limit, rooms that a release has stored might not open.
                                    .memoryBytesMax(HeapBudgets.PROCESS.heapBytes() / 4));
                    RoomServer server = openServer(rooms, password, local.certificateKey(session), console)) {
                serve(session, rooms, server, local, console);
                return ExitCode.DONE;
            }
        }
    }

    private RoomServer openServer(BrowserRooms rooms, String password, Identity certificateKey, Console console) {
        AtomicInteger bound = new AtomicInteger();
        Supplier<String> url = () -> reachedAt(bound.toString()).getFirst();
        RoomPage page = new RoomPage(
                        url,
                        name -> QrCodeRenderer.svg(url.get() + "/" + name),
                        given -> isAuthorized(given, password) ? webRtc.iceJson(ice) : "")
                .homeRoom(room, !password.isEmpty());
        RoomServer.Settings listener = RoomServer.Settings.of(host.toString(), port)
                .origins(allowed())
                .refused(why -> noteOnce("refused a browser: " + why, console));
        try {
            RoomServer server = RoomServer.openWithHttps(rooms, listener, page, certificateKey);
            bound.set(server.port());
            return server;
        } catch (IOException e) {
            throw PageHost.cannotListen(host.toString(), port, e);
        }
    }

    private void checkPassword(String password) {
        if (password.length() > BrowserRooms.PASSWORD_CHARS_MAX) {
            throw usage("the secret in --secret-file or STARLING_SECRET has " + password.length()
                    + " characters; browsers can use at most " + BrowserRooms.PASSWORD_CHARS_MAX);
        }
        if (!password.isEmpty() && publicUrl != null && !isProtected(asOrigin(publicUrl))) {
            throw usage("--public-url must be an https URL, because " + publicUrl
                    + " would carry the room's secret unencrypted");
        }
    }

    private static boolean isProtected(String origin) {
        return origin.startsWith("https:") || LOOPBACK_SITE.matcher(origin).matches();
    }

    private void check() {
        if (room.isBlank() || room.length() > ROOM_CHARS_MAX || room.startsWith("-/")) {
            throw usage("a room's name must have 1 to " + ROOM_CHARS_MAX
                    + " characters, and must not begin with -/, but it is \"" + room + "\"");
        }
        if (publicUrl != null && !isSite(publicUrl)) {
            throw usage("--public-url must look like https://example.org, without a path; not \"" + publicUrl + "\"");
        }
    }

    /** Opens the room that {@code starling chat} uses for this name. Each password selects a different room. */
    private static Optional<OpenDocument> open(
            HostSession session, Documents documents, LocalRoom local, String name, String given) {
        return isAuthorized(given, local.admission().secret().orElse(""))
                ? Optional.of(local.open(session, documents, name, given.isEmpty() ? name : given))
                : Optional.empty();
    }

    private static boolean isAuthorized(String given, String password) {
        return password.isEmpty()
                || MessageDigest.isEqual(
                        Bytes.utf8(given).toArray(), Bytes.utf8(password).toArray());
    }

    /** Prints each message at most once a minute, because browsers retry constantly. */
    private synchronized void noteOnce(String sentence, Console console) {
        if (System.nanoTime() - recentSinceNs > NOTE_REPEAT_NS) {
            recentSinceNs = System.nanoTime();
            recentNotes.clear();
        }
        if (recentNotes.size() < RECENT_NOTES_MAX && recentNotes.add(sentence)) {
            console.note(sentence);
        }
    }

    private static boolean isSite(String url) {
        Matcher site = SITE.matcher(url);
        return site.matches() && (site.group(1) == null || Ports.isPort(site.group(1)));
    }

    /** Normalizes a URL as browsers send an origin: in lower case, without the default port. */
    private static String asOrigin(String url) {
        String lower = url.toLowerCase(Locale.ROOT);
        return lower.replaceFirst(lower.startsWith("https:") ? "(:443)?/?$" : "(:80)?/?$", "");
    }

    private Set<String> allowed() {
        Set<String> all = new HashSet<>(origins);
        if (publicUrl != null) {
            all.add(asOrigin(publicUrl));
        }
        return all;
    }

    private List<String> reachedAt(String serverPort) {
        if (publicUrl != null) {
            return List.of(asOrigin(publicUrl));
        }
        return PageHost.reachedAt(shell().worlds(), host.toString()).stream()
                .map(address -> "http://" + address + ":" + serverPort)
                .toList();
    }

    private void serve(HostSession session, BrowserRooms rooms, RoomServer server, LocalRoom local, Console console) {
        String password = local.admission().secret().orElse("");
        List<String> urls = reachedAt(String.valueOf(server.port())).stream()
                .map(url -> password.isEmpty() || isProtected(url) ? url : url.replaceFirst("^http", "https"))
                .toList();
        rooms.publicUrls(urls);
        OpenDocument document = rooms.keepOpen(room, password).orElseThrow();
        session.continueAfterTakeover(
                successor -> company.bridgeRoom(session, successor, shell(), room, local.secret()));
        printAddresses(session.peer(), urls.getFirst(), server.port(), local, console);
        if (console.json()) {
            Presence presence = document.presence();
            AtomicLong last = new AtomicLong();
            presence.onChange(() -> people(presence, last, console));
        }
        if (webRtc.isUsed()) {
            try (WebRtcRoom served =
                    new WebRtcRoom(session.world(), rooms, room, password, note -> noteOnce(note, console))) {
                webRtc.start(this, session, served, ice, company.privateAddresses(), settings.timeout(), console);
                session.stop().await();
            }
        } else {
            session.stop().await();
        }
    }

    /** The addresses come last, so that a large QR code cannot scroll them off the screen. */
    private void printAddresses(Peer peer, String origin, int boundPort, LocalRoom local, Console console) {
        String path = "/" + encoded(room);
        String fragment =
                local.admission().secret().map(secret -> "#" + encoded(secret)).orElse("");
        String url = origin + path + fragment;
        // With the QR code, the output has to fit into 24 rows of 80 columns.
        boolean brief = shell().outIsTerminal() && !console.json();
        boolean remote = publicUrl == null && !host.isLoopback();
        boolean selfSigned = remote && !local.admission().isOpen();
        console.note(brief ? Invitation.brief("cursors", local, peer) : Invitation.of("cursors", local, peer));
        console.result(
                () -> new PageEvent(
                        room,
                        url,
                        boundPort,
                        Invitation.address(peer).toString(),
                        Invitation.command("cursors", local, peer)),
                () -> (brief ? qrCode(url, selfSigned) : "") + console.paint().strong(url));
        // A log must not contain a secret that the user may use elsewhere. The page asks for it.
        String rest = shell().errIsTerminal() || local.admission().source() != Admission.Source.CHOSEN
                ? path + fragment
                : path;
        if (host.toString().equals(PageHost.EVERYWHERE)) {
            console.note((brief ? "here: " : "on this machine, open ") + "http://localhost:" + boundPort + rest);
        }
        if (remote && !selfSigned) {
            console.note("other devices call at " + origin.replaceFirst("^http", "https") + rest);
        } else if (selfSigned && !brief) {
            console.note(
                    "other devices ask once whether to accept this machine's own certificate, which encrypts the room");
        }
    }

    /** The advice stands beside the last row, where a narrow terminal can wrap it without breaking the code. */
    private static String qrCode(String url, boolean selfSigned) {
        return QrCodeRenderer.lines(url).stripTrailing()
                + (selfSigned ? " Accept the self-signed certificate once.\n" : "\n");
    }

    /** Prints the numbers of people and browsers if they have changed, ignoring other presence updates. */
    private void people(Presence presence, AtomicLong last, Console console) {
        int people = presence.userCount();
        int browsers = presence.browserCount();
        if (last.getAndSet((long) people << Integer.SIZE | browsers) != ((long) people << Integer.SIZE | browsers)) {
            console.out().lineNow(new PeopleEvent(room, people, browsers));
        }
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    record PageEvent(String room, String url, int port, String peer, String invitation) implements JsonEvent {}

    record PeopleEvent(String room, int people, int browsers) implements JsonEvent {}
}
