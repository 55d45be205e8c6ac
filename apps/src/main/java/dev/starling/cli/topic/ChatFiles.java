package dev.starling.cli.topic;

import dev.starling.cli.address.MailboxUrl;
import dev.starling.cli.frame.ByteSize;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Durations;
import dev.starling.cli.frame.FileAccess;
import dev.starling.cli.frame.JsonLine;
import dev.starling.cli.frame.PageHost;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.frame.WebServer;
import dev.starling.cli.session.HostSession;
import dev.starling.cli.topic.ChatRoom.Offer;
import dev.starling.encoding.PeerId;
import dev.starling.peer.Connection;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.TextStreams;
import dev.starling.transfer.IncomingTransfer;
import dev.starling.transfer.Listing;
import dev.starling.transfer.Mailboxes;
import dev.starling.transfer.Offered;
import dev.starling.transfer.OutgoingTransfer;
import dev.starling.transfer.TransferOptions;
import dev.starling.transfer.Transfers;
import dev.starling.wormhole.Code;
import dev.starling.wormhole.mailbox.MailboxLimits;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;
import org.jspecify.annotations.Nullable;

/**
 * Sends and receives files in a chat as {@code starling send} does, with the code posted in the room. Unless the user names a mailbox server,
 * the sender runs one: over libp2p for other chats, which works through NATs, and over WebSocket for {@code starling get}.
 */
final class ChatFiles implements AutoCloseable {
    private static final String MAILBOX_PROTOCOL = "/starling/mailbox/1.0.0";
    private static final int RECEIVERS_MAX = 1_000;
    private static final int OFFERS_MAX = 100;
    /** The code can be long, because it is never typed. */
    private static final int WORDS = 6;

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /**
     * The settings for file transfers.
     *
     * @param into the folder for downloads
     * @param timeout the time to wait for the sender's response
     */
    record Settings(Optional<URI> server, Path into, Duration timeout) {}

    private final Shell shell;
    private final Console console;
    private final HostSession session;
    private final ProtocolHost host;
    private final Settings settings;
    private final List<Offer> offers = new CopyOnWriteArrayList<>();
    private final List<OutgoingTransfer> uploads = new ArrayList<>();
    private final List<Pending<Boolean>> downloads = new ArrayList<>();
    private final Set<Offer> inProgress = new CopyOnWriteArraySet<>();
    private @Nullable WebServer mailboxServer;
    private volatile @Nullable MemberDialer dialer;
    private volatile boolean closed;

    ChatFiles(Shell shell, Console console, HostSession session, Settings settings) {
        this.shell = shell;
        this.console = console;
        this.session = session;
        this.settings = settings;
        host = ProtocolHost.of(session.peer());
    }

    /**
     * Lets this peer forward files between the room's members, and reach senders through them. Call it once, before any
     * transfer.
     */
    void forwardFor(ChatRoom room) {
        dialer = new MemberDialer(session.peer(), RoomTunnels.on(session.peer(), room::isMember));
    }

    private static void useServer(URI server, TransferOptions options) {
        // Members of a room reach each other without a third party's transit relay.
        options.server(server).relay(Optional.empty());
    }

    // ---- sending

    /**
     * Offers a file or a folder to the room for as long as this peer runs.
     *
     * @throws PeerException if it cannot be read
     */
    void offer(Path path, ChatRoom room) {
        if (uploads.size() >= OFFERS_MAX) {
            throw new CommandFailed(OFFERS_MAX + " files are already on offer; restart the chat to offer more");
        }
        FileAccess.Offer given = shell.worlds().files().offer(List.of(path));
        given.notes().forEach(console::note);
        Listing listing = given.contents().listing();
        URI server = settings.server.orElseGet(this::ownServer);
        OutgoingTransfer sending = Transfers.on(session.peer()).sendFiles(given.contents(), options -> {
            useServer(server, options.codeWords(WORDS).receivers(RECEIVERS_MAX));
        });
        String code = session.await("the code", sending::code).text();
        uploads.add(sending);
        String name = listing.name() + (listing.folder() ? "/" : "");
        String what = described(listing.name(), listing.folder(), listing.bytes());
        room.post(
                "gives " + what + ": starling get " + code + " --relay-url " + server + " --transit-helper none",
                Optional.of(new Offer(
                        what,
                        code,
                        server.toString(),
                        settings.server.isEmpty() ? Optional.of(session.peer().peerId()) : Optional.empty())));
        console.note("others can get " + what + " as long as you are here");
        host.spawn("giving", () -> {
            try {
                sending.await();
            } catch (PeerException over) {
                if (!closed) {
                    console.note(
                            name + " is no longer offered: " + over.getMessage() + "; use /send to offer it again");
                }
            }
        });
    }

    private static String described(String name, boolean folder, long bytes) {
        return name + (folder ? "/" : "") + " (" + ByteSize.text((double) bytes) + ")";
    }

    /** Starts this peer's own mailbox server if necessary, and returns its URL. */
    private URI ownServer() {
        boolean here = session.peer().addresses().stream()
                .allMatch(address ->
                        address.endpoint().map(at -> at.ip().isLoopback()).orElse(false));
        String at = here ? "127.0.0.1" : PageHost.EVERYWHERE;
        if (mailboxServer == null) {
            Mailboxes mailboxes = Mailboxes.on(session.peer(), MailboxLimits.DEFAULT, "");
            mailboxServer = shell.worlds().startServer(mailboxes, at, 0);
            TextStreams.serve(host, MAILBOX_PROTOCOL, mailboxes);
        }
        return URI.create(
                "ws://" + PageHost.reachedAt(shell.worlds(), at).getFirst() + ":" + mailboxServer.port() + "/v1");
    }

    boolean isOffering() {
        return !uploads.isEmpty();
    }

    // ---- receiving

    /** Registers an offer, and returns its number for {@code /get}. */
    int offered(Offer offer) {
        offers.add(offer);
        return offers.size();
    }

    /** Starts downloading the offer with this number, which may be empty if there is only one offer. */
    void download(String number) {
        int wanted = number.isEmpty() && offers.size() == 1
                ? 1
                : number.matches("[0-9]{1,9}") ? Integer.parseInt(number) : 0;
        if (wanted < 1 || wanted > offers.size()) {
            throw new CommandFailed(
                    offers.isEmpty()
                            ? "no file has been offered in this room yet, so /get has nothing to download"
                            : "/get takes a number from 1 to " + offers.size() + ", not \"" + number + "\"");
        }
        Offer offer = offers.get(wanted - 1);
        URI server = MailboxUrl.parse(offer.server())
                .filter(any -> Code.isValid(offer.code()))
                .orElseThrow(() -> new CommandFailed("the offer of " + TerminalText.inline(offer.name())
                        + " has an invalid code or server; ask the sender to send it again"));
        if (offer.peer().isEmpty()) {
            refuseForeignLoopback(offer, server);
        }
        if (!inProgress.add(offer)) {
            console.note(TerminalText.inline(offer.name()) + " is already being downloaded");
            return;
        }
        Pending<Boolean> done = host.pending();
        downloads.add(done);
        host.spawn("getting", () -> {
            boolean saved = false;
            try {
                fetch(offer, server);
                saved = true;
            } catch (PeerException | CommandFailed e) {
                console.note(TerminalText.inline(offer.name() + " was not saved: " + e.getMessage()));
            } finally {
                inProgress.remove(offer);
                done.complete(saved);
            }
        });
    }

    private void fetch(Offer offer, URI webSocket) {
        Optional<Connection> sender = offer.peer().flatMap(this::connect);
        boolean isHere =
                isLoopback(webSocket) && sender.filter(ChatFiles::isLoopback).isPresent();
        URI server = sender.filter(any -> !isHere)
                .map(connection -> TextStreams.url(connection.remote(), MAILBOX_PROTOCOL))
                .orElse(webSocket);
        if (sender.isEmpty()) {
            refuseForeignLoopback(offer, webSocket);
        }
        try (IncomingTransfer getting =
                Transfers.on(session.peer()).receive(new Code(offer.code()), options -> useServer(server, options))) {
            save(getting, offer, offered(getting, server));
        }
    }

    private void refuseForeignLoopback(Offer offer, URI server) {
        if (isForeignLoopback(server)) {
            throw new CommandFailed(TerminalText.inline(offer.name() + " is offered at " + server)
                    + ", which works only on the sender's machine, and the sender cannot be reached otherwise;"
                    + " check that the sender is still in the room, and ask for the file again");
        }
    }

    private Optional<Connection> connect(PeerId sender) {
        if (sender.equals(session.peer().peerId())) {
            return Optional.empty();
        }
        Optional<Connection> connection = Objects.requireNonNull(dialer).connect(sender, settings.timeout);
        if (connection.isEmpty()) {
            console.note(
                    "there is no connection to the sender, neither direct nor through other members of the room, so its local"
                            + " address is tried; if that fails, the sender has probably left");
        }
        return connection;
    }

    private static boolean isLoopback(Connection connection) {
        return !connection.relayed()
                && connection
                        .remoteAddress()
                        .endpoint()
                        .filter(at -> at.ip().isLoopback())
                        .isPresent();
    }

    private boolean isLoopback(URI server) {
        return shell.worlds()
                .lookUp(MailboxUrl.host(server))
                .filter(ip -> ip.unwrapIpv4().isLoopback() || ip.isWildcard())
                .isPresent();
    }

    /**
     * Returns whether a remote member's offer points to this machine's loopback, where it could reach local services.
     */
    private boolean isForeignLoopback(URI server) {
        return isLoopback(server)
                && (mailboxServer == null || mailboxServer.port() != server.getPort())
                && !settings.server.equals(Optional.of(server))
                && session.peer().connections().stream()
                        .flatMap(connection -> connection.remoteAddress().endpoint().stream())
                        .noneMatch(at -> at.ip().isLoopback());
    }

    private Offered.Files offered(IncomingTransfer getting, URI server) {
        Offered answer;
        try {
            answer = getting.awaitOffer(settings.timeout);
        } catch (PeerException e) {
            if (e.code() != PeerException.Code.TIMEOUT) {
                throw e;
            }
            throw new CommandFailed("the sender did not respond at " + server + " within "
                    + Durations.text(settings.timeout) + "; ask the sender to send it again");
        }
        if (answer instanceof Offered.Files files) {
            return files;
        }
        throw new CommandFailed("the sender offers a text, not a file; ask the sender to send it again");
    }

    private void save(IncomingTransfer getting, Offer agreed, Offered.Files files) {
        String what = described(files.name(), files.folder(), files.bytes());
        if (!what.equals(agreed.name())) {
            getting.refuse("not what was said");
            throw new CommandFailed("the sender offers something other than it announced: " + what
                    + "; ask the sender to send it again");
        }
        FileAccess.DownloadTarget named = shell.worlds().files().downloadTarget(settings.into, files.name());
        FileAccess.DownloadTarget to = named.exists() ? named.withUnusedName() : named;
        String size = ByteSize.text((double) files.bytes());
        if (to.store().free().orElse(Long.MAX_VALUE) < files.bytes()) {
            getting.refuse("not enough room");
            throw new CommandFailed("not enough disk space for " + size + " at " + to.target()
                    + "; free some space, or choose another folder with --into");
        }
        console.note("getting " + TerminalText.inline(files.name()) + ", " + size);
        String where = getting.accept(to.store());
        console.result(
                () -> JsonLine.event("received").with("path", where).with("bytes", files.bytes()),
                () -> "saved: " + TerminalText.inline(where));
    }

    boolean hasDownloads() {
        return !downloads.isEmpty();
    }

    /** Waits for the running downloads, and returns how many failed. */
    int awaitDownloads() {
        int failed = 0;
        for (Pending<Boolean> done : downloads) {
            Optional<Boolean> saved = Optional.empty();
            while (saved.isEmpty()) {
                saved = session.await("files", () -> done.await(POLL_INTERVAL));
            }
            failed += saved.get() ? 0 : 1;
        }
        return failed;
    }

    @Override
    public void close() {
        closed = true;
        uploads.forEach(OutgoingTransfer::close);
        if (mailboxServer != null) {
            mailboxServer.close();
        }
    }
}
