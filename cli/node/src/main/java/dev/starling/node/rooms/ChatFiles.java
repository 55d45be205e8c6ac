package dev.starling.node.rooms;

import dev.starling.config.MailboxLimits;
import dev.starling.core.IpAddress;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.text.SizeText;
import dev.starling.internal.core.text.Times;
import dev.starling.internal.core.text.VisibleText;
import dev.starling.internal.host.protocol.TextStreams;
import dev.starling.internal.transfer.wormhole.MailboxUrl;
import dev.starling.node.rooms.ChatRoom.Offer;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.transfer.Code;
import dev.starling.transfer.Contents;
import dev.starling.transfer.IncomingTransfer;
import dev.starling.transfer.Listing;
import dev.starling.transfer.Mailboxes;
import dev.starling.transfer.Offered;
import dev.starling.transfer.OutgoingTransfer;
import dev.starling.transfer.Store;
import dev.starling.transfer.TransferOptions;
import dev.starling.transfer.Transfers;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends and receives files in a chat as {@code starling send} does, with the code posted in the room. Unless the user names a mailbox server,
 * the sender runs one: over libp2p for other chats, which works through NATs, and over WebSocket for {@code starling get}.
 */
public final class ChatFiles implements AutoCloseable {
    private static final int RECEIVERS_MAX = 1_000;
    private static final int OFFERS_MAX = 100;
    /** The code can be long, because it is never typed. */
    private static final int WORDS = 6;

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /**
     * The settings for file transfers.
     *
     * @param timeout the time to wait for the sender's response
     */
    public record Settings(Optional<URI> server, Duration timeout) {}

    /** A WebSocket server for a mailbox. */
    public record MailboxEndpoint(int port, Runnable stop) {}

    /** The place where a download is saved, with its description for messages. */
    public record Target(Store store, String location) {}

    /** The storage, sockets and user interface that the application provides. Any thread may call its methods. */
    public interface Environment {
        /** Returns an unused place for a download, whose name an untrusted peer has chosen. */
        Target target(String name);

        /** Serves the mailboxes by WebSocket, on a free port of this local address. */
        MailboxEndpoint serve(Mailboxes mailboxes, String address);

        /** Returns the host that others put in a URL to reach this local address. */
        String urlHost(String address);

        Optional<IpAddress> resolve(String host);

        void note(String message);

        void saved(String location, long bytes);
    }

    private final Peer peer;
    private final ChatRoom room;
    private final Environment environment;
    private final MemberDialer dialer;
    private final ProtocolHost host;
    private final Settings settings;
    private final List<OutgoingTransfer> uploads = new CopyOnWriteArrayList<>();
    private final List<Pending<Boolean>> downloads = new CopyOnWriteArrayList<>();
    private final Set<Offer> inProgress = new CopyOnWriteArraySet<>();
    private volatile @Nullable MailboxEndpoint mailboxServer;
    /** The peer that new offers name. */
    private volatile Peer offering;

    private final Pending<Peer> successor;
    private volatile boolean closed;

    /** Also lets this peer forward files between the room's members. */
    public ChatFiles(Peer peer, ChatRoom room, Settings settings, Environment environment) {
        this.peer = peer;
        this.room = room;
        this.environment = environment;
        dialer = new MemberDialer(peer, RoomTunnels.on(peer, room::isMember));
        this.settings = settings;
        host = ProtocolHost.of(peer);
        offering = peer;
        successor = host.pending();
    }

    public ChatRoom room() {
        return room;
    }

    private static void useServer(URI server, TransferOptions options) {
        // Members of a room reach each other without a third party's transit relay.
        options.server(server).relay(Optional.empty());
    }

    // ---- sending

    /**
     * Offers a file or a folder to the room for as long as this peer runs. Blocks until the mailbox server has
     * allocated a code.
     *
     * @param source opens the files, unless the limit on offers is reached
     */
    public void offer(Supplier<Contents> source) {
        if (uploads.size() >= OFFERS_MAX) {
            throw new PeerException(
                    PeerException.Code.BUSY,
                    OFFERS_MAX + " files are already on offer; restart the chat to offer more");
        }
        Contents contents = source.get();
        Listing listing = contents.listing();
        URI server = settings.server.orElseGet(this::ownServer);
        OutgoingTransfer sending = Transfers.on(peer).sendFiles(contents, options -> {
            useServer(server, options.codeWords(WORDS).receivers(RECEIVERS_MAX));
        });
        String code = sending.code().text();
        uploads.add(sending);
        String name = listing.name() + (listing.folder() ? "/" : "");
        String what = described(listing.name(), listing.folder(), listing.bytes());
        room.post(
                "gives " + what + ": starling get " + code + " --relay-url " + server + " --transit-helper none",
                Optional.of(new Offer(
                        what,
                        code,
                        server.toString(),
                        settings.server.isEmpty() ? Optional.of(offering.peerId()) : Optional.empty())));
        environment.note("others can get " + what + " as long as you are here");
        host.spawn("giving", () -> {
            try {
                sending.await();
            } catch (PeerException over) {
                if (!closed) {
                    environment.note(
                            name + " is no longer offered: " + over.getMessage() + "; use /send to offer it again");
                }
            }
        });
    }

    private static String described(String name, boolean folder, long bytes) {
        return name + (folder ? "/" : "") + " (" + SizeText.of((double) bytes) + ")";
    }

    /** Starts this peer's own mailbox server if necessary, and returns its URL. */
    private URI ownServer() {
        boolean here = peer.addresses().stream()
                .allMatch(address ->
                        address.endpoint().map(at -> at.ip().isLoopback()).orElse(false));
        String at = here ? "127.0.0.1" : "0.0.0.0";
        if (mailboxServer == null) {
            Mailboxes mailboxes = Mailboxes.on(peer, MailboxLimits.DEFAULT, "");
            mailboxServer = environment.serve(mailboxes, at);
            TextStreams.serve(host, MailboxUrl.STREAM_PROTOCOL, mailboxes);
            successor.onValue(next -> TextStreams.serve(ProtocolHost.of(next), MailboxUrl.STREAM_PROTOCOL, mailboxes));
        }
        return URI.create("ws://" + environment.urlHost(at) + ":" + mailboxServer.port() + "/v1");
    }

    /** Makes further offers name this peer's successor. */
    public void offerThrough(Peer next) {
        Transfers.on(next);
        successor.complete(next);
        offering = next;
        if (isOffering() && settings.server.isEmpty()) {
            environment.note(
                    "your earlier offers name an id that now leads to another command; use /send to offer those files again");
        }
    }

    public boolean isOffering() {
        return !uploads.isEmpty();
    }

    // ---- receiving

    /** Starts a download. The {@link Environment} learns of its result. */
    public void download(Offer offer) {
        URI server = MailboxUrl.parse(offer.server())
                .filter(any -> Code.isValid(offer.code()))
                .orElseThrow(() -> new PeerException(
                        PeerException.Code.PROTOCOL,
                        "the offer of " + VisibleText.inline(offer.name())
                                + " has an invalid code or server; ask the sender to send it again"));
        if (offer.peer().isEmpty()) {
            refuseForeignLoopback(offer, server);
        }
        if (!inProgress.add(offer)) {
            environment.note(VisibleText.inline(offer.name()) + " is already being downloaded");
            return;
        }
        Pending<Boolean> done = host.pending();
        downloads.add(done);
        host.spawn("getting", () -> {
            boolean saved = false;
            try {
                fetch(offer, server);
                saved = true;
            } catch (PeerException e) {
                environment.note(VisibleText.inline(offer.name() + " was not saved: " + e.getMessage()));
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
                .map(connection -> TextStreams.url(connection.remote(), MailboxUrl.STREAM_PROTOCOL))
                .orElse(webSocket);
        if (sender.isEmpty()) {
            refuseForeignLoopback(offer, webSocket);
        }
        try (IncomingTransfer getting =
                Transfers.on(peer).receive(new Code(offer.code()), options -> useServer(server, options))) {
            save(getting, offer, offered(getting, server));
        }
    }

    private void refuseForeignLoopback(Offer offer, URI server) {
        if (isForeignLoopback(server)) {
            throw new PeerException(
                    PeerException.Code.UNREACHABLE,
                    VisibleText.inline(offer.name() + " is offered at " + server)
                            + ", which works only on the sender's machine, and the sender cannot be reached otherwise;"
                            + " check that the sender is still in the room, and ask for the file again");
        }
    }

    private Optional<Connection> connect(PeerId sender) {
        if (sender.equals(peer.peerId())) {
            return Optional.empty();
        }
        Optional<Connection> connection = dialer.connect(sender, settings.timeout);
        if (connection.isEmpty()) {
            environment.note(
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
        return environment
                .resolve(MailboxUrl.host(server))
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
                && peer.connections().stream()
                        .flatMap(connection -> connection.remoteAddress().endpoint().stream())
                        .noneMatch(at -> at.ip().isLoopback());
    }

    private Offered.Files offered(IncomingTransfer getting, URI server) {
        Offered answer;
        try {
            answer = getting.awaitOffer(settings.timeout);
        } catch (PeerException e) {
            if (e.code() == PeerException.Code.UNREACHABLE && TextStreams.isUrl(server)) {
                // A member that has restarted responds, but has no mailbox server until it offers a file again.
                throw new PeerException(e.code(), "the offer has ended, or its sender has left; ask for it again", e);
            }
            if (e.code() != PeerException.Code.TIMEOUT) {
                throw e;
            }
            throw new PeerException(
                    PeerException.Code.TIMEOUT,
                    "the sender did not respond at " + server + " within " + Times.text(settings.timeout)
                            + "; ask the sender to send it again");
        }
        if (answer instanceof Offered.Files files) {
            return files;
        }
        throw new PeerException(
                PeerException.Code.PROTOCOL, "the sender offers a text, not a file; ask the sender to send it again");
    }

    private void save(IncomingTransfer getting, Offer agreed, Offered.Files files) {
        String what = described(files.name(), files.folder(), files.bytes());
        if (!what.equals(agreed.name())) {
            getting.refuse("not what was said");
            throw new PeerException(
                    PeerException.Code.PROTOCOL,
                    "the sender offers something other than it announced: " + what
                            + "; ask the sender to send it again");
        }
        Target to = environment.target(files.name());
        String size = SizeText.of((double) files.bytes());
        if (to.store().freeBytes().orElse(Long.MAX_VALUE) < files.bytes()) {
            getting.refuse("not enough room");
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    "not enough disk space for " + size + " at " + to.location()
                            + "; free some space, or choose another folder with --into");
        }
        environment.note("getting " + VisibleText.inline(files.name()) + ", " + size);
        environment.saved(getting.accept(to.store()), files.bytes());
    }

    public boolean hasDownloads() {
        return !downloads.isEmpty();
    }

    /** Waits for the running downloads, and returns how many failed. */
    public int awaitDownloads() {
        int failed = 0;
        for (Pending<Boolean> done : downloads) {
            Optional<Boolean> saved = Optional.empty();
            while (saved.isEmpty()) {
                saved = done.await(POLL_INTERVAL);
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
            mailboxServer.stop().run();
        }
    }
}
