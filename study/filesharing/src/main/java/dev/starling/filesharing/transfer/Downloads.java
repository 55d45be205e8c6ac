package dev.starling.filesharing.transfer;

import dev.starling.core.Endpoint;
import dev.starling.core.Machine;
import dev.starling.filesharing.gnutella.transfer.DownloadMachine;
import dev.starling.filesharing.gnutella.transfer.TransferInput;
import dev.starling.filesharing.gnutella.transfer.TransferOutput;
import dev.starling.filesharing.napster.NapsterDownload;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.internal.host.runner.ByteLink;
import dev.starling.internal.host.runner.TimedDial;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * Runs downloads and counts their outcomes. When a source fails, a download resumes from the next one, and it fails
 * when none is left. Thread-safe.
 */
public final class Downloads {
    /** The User-Agent of these programs. */
    public static final String USER_AGENT = "Starling/0.1";

    /**
     * A remote file.
     *
     * @param number its index at the source
     */
    public record RemoteFile(long number, String name, long bytes) {}

    /** Receives the downloaded data. */
    public interface Sink {
        /**
         * Receives a part of a file on its link's loop, so it must not block.
         *
         * @throws IllegalArgumentException if the data is invalid, which abandons the source
         */
        void take(RemoteFile file, long offset, ByteBuffer data);
    }

    private final Sink sink;
    private final Set<Download> live = ConcurrentHashMap.newKeySet();
    private final AtomicInteger done = new AtomicInteger();
    private final AtomicInteger failed = new AtomicInteger();

    /**
     * Creates the manager.
     *
     * @param sink receives the content of all files
     */
    public Downloads(Sink sink) {
        this.sink = sink;
    }

    public int inProgress() {
        return live.size();
    }

    /** Returns the number of completed downloads. */
    public int done() {
        return done.get();
    }

    public int failed() {
        return failed.get();
    }

    /**
     * The state machine that downloads a file on one connection.
     *
     * @param offset returns the number of bytes received
     */
    public record Client(Machine<TransferInput, TransferOutput> machine, LongSupplier offset) {}

    /** A download protocol. */
    public interface Protocol {
        /** Returns a client that requests a file from an offset. */
        Client client(Endpoint source, RemoteFile file, long offset);

        /** Returns a client for a push connection, which the source has opened. */
        default Client pushedClient(Endpoint source, RemoteFile file, long offset) {
            return client(source, file, offset);
        }
    }

    /** Returns a Gnutella client, which requests a file over HTTP by its index. */
    public static Client gnutella(Endpoint source, RemoteFile file, long offset) {
        DownloadMachine machine =
                new DownloadMachine(source.toString(), file.number(), file.name(), file.bytes(), offset, USER_AGENT);
        return new Client(machine, machine::offset);
    }

    /** Returns Napster's download protocol. */
    public static Protocol napster(String nick) {
        return new Protocol() {
            @Override
            public Client client(Endpoint source, RemoteFile file, long offset) {
                return of(new NapsterDownload(nick, file.name(), file.bytes(), offset));
            }

            @Override
            public Client pushedClient(Endpoint source, RemoteFile file, long offset) {
                return of(NapsterDownload.called(nick, file.name(), file.bytes(), offset));
            }

            private Client of(NapsterDownload machine) {
                return new Client(machine, machine::offset);
            }
        };
    }

    /**
     * Starts a download.
     *
     * @param links the downloader's link driver
     * @param source a peer that has the file
     */
    public Download begin(LinkDriver links, RemoteFile file, Endpoint source, Protocol protocol) {
        Download download = new Download(links, file, protocol);
        download.addSource(source);
        live.add(download);
        download.next();
        return download;
    }

    /** Drops the downloads of a departed peer, without counting them as done or failed. */
    public void abandon(LinkDriver links) {
        live.removeIf(download -> download.links.equals(links));
    }

    /** One download. */
    public final class Download implements DownloadHandler.Owner {
        private final LinkDriver links;
        private final RemoteFile file;
        private final Protocol protocol;
        private final Queue<Endpoint> sources = new ConcurrentLinkedQueue<>();
        /** The number of bytes received. Only one link at a time writes it. */
        private volatile long offset;

        private Download(LinkDriver links, RemoteFile file, Protocol protocol) {
            this.protocol = protocol;
            this.links = links;
            this.file = file;
        }

        /** Adds a fallback source. */
        public void addSource(Endpoint source) {
            sources.add(source);
        }

        private void next() {
            Endpoint source = live.contains(this) ? sources.poll() : null;
            if (source == null) {
                over(failed);
                return;
            }
            TimedDial.begin(
                    links,
                    source,
                    link -> ByteLink.begin(
                            link, new DownloadHandler(protocol.client(source, file, offset), this, Duration.ZERO)),
                    (code, reason) -> next());
        }

        private void over(AtomicInteger outcome) {
            if (live.remove(this)) {
                outcome.incrementAndGet();
            }
        }

        @Override
        public void content(ByteLink link, long at, ByteBuffer data) {
            sink.take(file, at, data);
        }

        @Override
        public void over(DownloadHandler.Ending ending, long there) {
            offset = there;
            if (ending instanceof DownloadHandler.Ending.Complete) {
                over(done);
            } else {
                next();
            }
        }
    }
}
