package dev.starling.filesharing.napster.live;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.filesharing.gnutella.transfer.UploadMachine.Offered;
import dev.starling.filesharing.napster.NapsterCodec;
import dev.starling.filesharing.napster.NapsterMessage;
import dev.starling.filesharing.napster.NapsterMessage.DownloadAccepted;
import dev.starling.filesharing.napster.NapsterUpload;
import dev.starling.filesharing.transfer.ConnectionRace;
import dev.starling.filesharing.transfer.ServedFiles;
import dev.starling.filesharing.transfer.SourceConnector;
import dev.starling.filesharing.transfer.UploadHandler;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.internal.host.runner.ByteLink;
import dev.starling.internal.host.runner.TimedDial;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The transfer connections between Napster clients. A downloader dials the uploader, and asks an uploader that it cannot
 * reach to dial it instead.
 */
final class NapsterTransfers {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** The SEND line. Its size field has no terminator, so the line is complete when the size equals the file's. */
    private static final Pattern SEND_LINE =
            Pattern.compile("SEND ?([^\\s\"]{1,64}) \"([^\"]{1,512})\" (\\d{1,18})\\s*");

    private static final int SEND_LINE_BYTES_MAX = 2_048;

    private record Awaited(ConnectionRace race, long bytes) {}

    private final LinkDriver links;
    private final NapsterPeer.Self self;
    private final Endpoint server;
    private final ServedFiles files;
    private final Consumer<NapsterMessage> toServer;
    /** The pending downloads, by file and owner. */
    private final Map<String, Awaited> wanted = new ConcurrentHashMap<>();

    NapsterTransfers(
            LinkDriver links,
            NapsterPeer.Self self,
            Endpoint server,
            ServedFiles files,
            Consumer<NapsterMessage> toServer) {
        this.links = links;
        this.self = self;
        this.server = server;
        this.files = files;
        this.toServer = toServer;
    }

    private static String key(String nick, String file) {
        return file + "\n" + nick;
    }

    /**
     * Returns a connector for a file.
     *
     * @param ask asks the server for the owner's address
     */
    SourceConnector connector(String nick, String file, long bytes, Runnable ask) {
        return caller -> {
            String key = key(nick, file);
            ConnectionRace race =
                    new ConnectionRace(links, caller, ended -> wanted.remove(key, new Awaited(ended, bytes)));
            Awaited before = wanted.put(key, new Awaited(race, bytes));
            if (before != null) {
                before.race.fail("a newer request for the same file replaced this one");
            }
            race.failAfter(TIMEOUT, nick + " does not answer");
            ask.run();
        };
    }

    /** Handles the server's response with an owner's address. Returns whether a download was waiting for it. */
    boolean accepted(DownloadAccepted where) {
        Awaited mine = wanted.get(key(where.nick(), where.file()));
        if (mine == null) {
            return false;
        }
        Endpoint owner = new Endpoint(where.ip(), where.port());
        if (owner.port() == 0 && self.firewalled()) {
            mine.race.fail("neither " + where.nick() + " nor this machine accepts inbound connections; one"
                    + " of the two must be reachable at its listening port");
            return true;
        }
        mine.race.start(
                where.nick(),
                Optional.of(owner).filter(address -> address.port() != 0 && mayConnect(address)),
                () -> toServer.accept(NapsterCodec.askCall(where.nick(), where.file())),
                advice(owner));
        return true;
    }

    private String advice(Endpoint owner) {
        if (owner.port() == 0) {
            return "";
        }
        if (mayConnect(owner)) {
            return ". On an opennap server, a push also requires that the owner runs 'starling napster --firewalled'";
        }
        return ". The owner has the private address " + owner
                + (owner.ip().isLoopback()
                        ? ", and should connect to the server by the address that others use"
                        : ", to which 'starling napster --private' connects");
    }

    /** Fails the pending downloads of a file. */
    void failed(String file, String why) {
        for (String key : List.copyOf(wanted.keySet())) {
            Awaited gone = key.startsWith(file + "\n") ? wanted.remove(key) : null;
            if (gone != null) {
                gone.race.fail(why);
            }
        }
    }

    /** Handles the server's request to push a file. Returns false for any other message. */
    boolean onPushRequest(NapsterMessage.Other message) {
        return NapsterCodec.callAsked(message)
                .map(where -> {
                    Endpoint other = new Endpoint(where.ip(), where.port());
                    files.offered().forEach((number, file) -> {
                        if (file.name().equals(where.file()) && other.port() != 0 && mayConnect(other)) {
                            push(other, number, file);
                        }
                    });
                    return true;
                })
                .orElse(false);
    }

    private void push(Endpoint other, long number, Offered file) {
        TimedDial.begin(
                links,
                other,
                link -> ByteLink.begin(
                        link, UploadHandler.napster(files, NapsterUpload.calling(self.nick(), number, file))),
                (code, reason) -> {});
    }

    /**
     * Tests whether an address may be dialed. A public server must not direct connections into the local network, nor a
     * local server to loopback.
     */
    private boolean mayConnect(Endpoint other) {
        IpAddress ip = other.ip().unwrapIpv4();
        boolean near = ip.isPrivate() || ip.isLoopback();
        boolean serverNear = server.ip().isLoopback() || (server.ip().isPrivate() && !ip.isLoopback());
        return !ip.isWildcard() && !ip.isMulticastOrReserved() && (!near || serverNear || self.nearby());
    }

    /** Returns the handler for an inbound connection, which requests or delivers a file. */
    ByteLink.Handler inbound() {
        return new Greeting();
    }

    private final class Greeting implements ByteLink.Handler {
        private static final int ENOUGH = 4;

        @Override
        public void begin(ByteLink link) {
            link.abortAfter(TIMEOUT);
            link.send(new byte[] {'1'});
        }

        @Override
        public void received(ByteLink link, ByteBuffer data) {
            if (data.remaining() < ENOUGH) {
                return;
            }
            byte[] bytes = new byte[data.remaining()];
            data.get(data.position(), bytes);
            String words = NapsterCodec.text(bytes);
            if (!words.startsWith("SEND")) {
                link.become(UploadHandler.napster(files, NapsterUpload.greeted(files.offered())));
                return;
            }
            if (words.length() > SEND_LINE_BYTES_MAX) {
                throw new IllegalArgumentException("more than " + SEND_LINE_BYTES_MAX + " bytes behind SEND");
            }
            Matcher brings = SEND_LINE.matcher(words);
            String key = brings.matches() ? key(brings.group(1), brings.group(2)) : "";
            Awaited mine = wanted.get(key);
            ByteLink.Handler next =
                    mine != null && mine.bytes == Long.parseLong(brings.group(3)) ? mine.race.acceptPush() : null;
            if (next != null) {
                data.position(data.limit());
                link.become(next);
            }
        }

        @Override
        public void closed(ByteLink link) {}
    }
}
