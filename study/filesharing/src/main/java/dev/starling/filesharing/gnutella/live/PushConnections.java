package dev.starling.filesharing.gnutella.live;

import dev.starling.core.Endpoint;
import dev.starling.filesharing.gnutella.GnutellaMessage.QueryHit;
import dev.starling.filesharing.gnutella.Guid;
import dev.starling.filesharing.transfer.ConnectionRace;
import dev.starling.filesharing.transfer.ServedFiles;
import dev.starling.filesharing.transfer.SourceConnector;
import dev.starling.filesharing.transfer.UploadHandler;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.internal.host.runner.ByteLink;
import dev.starling.internal.host.runner.TimedDial;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Gnutella push connections, which a firewalled uploader opens to the downloader. This class both requests and opens
 * them. {@link LinkAddresses} has already removed the addresses that must not be dialed.
 */
final class PushConnections {
    /** The limit on concurrent push dials, because untrusted peers choose the addresses. */
    private static final int AT_ONCE = 8;

    private static final Pattern GIV_LINE = Pattern.compile("GIV (\\d{1,10}):([0-9a-fA-F]{32})/.*", Pattern.DOTALL);

    /** An attempt to connect for one file. Several downloads from one servent can wait at the same time. */
    private record Attempt(String servent, long index, ConnectionRace race) {}

    private final LinkDriver links;
    private final Guid self;
    private final ServedFiles files;
    private final Queue<Attempt> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicInteger calling = new AtomicInteger();

    PushConnections(LinkDriver links, Guid self, ServedFiles files) {
        this.links = links;
        this.self = self;
        this.files = files;
    }

    /**
     * Returns a connector for a query hit. It dials the responder unless that is firewalled, and otherwise, or on
     * failure, requests a push.
     *
     * @param ask sends the Push message
     */
    SourceConnector connector(QueryHit hit, LongConsumer ask, long index) {
        return caller -> {
            String servent = hit.servent().toString();
            ConnectionRace race =
                    new ConnectionRace(links, caller, ended -> waiting.remove(new Attempt(servent, index, ended)));
            waiting.add(new Attempt(servent, index, race));
            boolean hidden = hit.address().ip().isWildcard();
            race.start(
                    owner(hit),
                    hidden || hit.firewalled() ? Optional.empty() : Optional.of(hit.address()),
                    () -> ask.accept(index),
                    hidden
                            ? ". If the owner is in your own network, connect to it with 'starling gnutella --connect HOST:PORT'"
                            : "");
        };
    }

    /** Names the sender of a hit by its address, or by its servent id if it has no usable address. */
    static String owner(QueryHit hit) {
        return hit.address().ip().isWildcard()
                ? "servent " + hit.servent().toString().substring(0, 8)
                : hit.address().toString();
    }

    /** Handles the GIV line of an inbound connection. Returns null if no push was requested from that servent. */
    ByteLink.@Nullable Handler onGiv(String givLine) {
        Matcher who = GIV_LINE.matcher(givLine);
        if (!who.matches()) {
            return null;
        }
        // A servent need not repeat the index, and its connection can carry any of its files.
        long index = Long.parseLong(who.group(1));
        return waiting.stream()
                .filter(attempt -> attempt.servent().equalsIgnoreCase(who.group(2)))
                .min(Comparator.comparing(attempt -> attempt.index() != index))
                .map(attempt -> attempt.race().acceptPush())
                .orElse(null);
    }

    /**
     * Handles a Push request by dialing the requester. The index may be arbitrary, because the HTTP request that
     * follows names the file.
     */
    void onPush(long index, Endpoint address) {
        if (files.offered().isEmpty()) {
            return;
        }
        if (calling.incrementAndGet() > AT_ONCE) {
            calling.decrementAndGet();
            return;
        }
        TimedDial.begin(
                links,
                address,
                link -> {
                    calling.decrementAndGet();
                    String givLine = "GIV " + index + ":" + self.toString().toUpperCase(Locale.ROOT) + "/file\n\n";
                    ByteLink made = ByteLink.begin(link, UploadHandler.gnutella(files));
                    made.send(givLine.getBytes(StandardCharsets.UTF_8));
                    return made;
                },
                (code, reason) -> calling.decrementAndGet());
    }
}
