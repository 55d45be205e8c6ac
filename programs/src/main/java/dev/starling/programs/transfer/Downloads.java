package dev.starling.programs.transfer;

import dev.starling.core.Endpoint;
import dev.starling.core.Machine;
import dev.starling.gnutella.transfer.DownloadMachine;
import dev.starling.gnutella.transfer.TransferInput;
import dev.starling.gnutella.transfer.TransferOutput;
import dev.starling.napster.NapsterDownload;
import dev.starling.peer.link.LinkDriver;
import dev.starling.programs.ByteLink;
import dev.starling.programs.TimelyDial;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * Downloads, and what became of them. One goes on from the next who has the file where its source dies; with none left it has
 * failed. Safe to use from any thread.
 */
public final class Downloads {
    /** What these programs call themselves. */
    public static final String USER_AGENT = "Starling/0.1";

    /**
     * A file that somebody else has.
     *
     * @param number what its source calls it
     */
    public record Wanted(long number, String name, long bytes) {}

    /** Takes what comes. */
    public interface Sink {
        /**
         * A part of a file, on the loop of its link: must not block.
         *
         * @throws IllegalArgumentException for what cannot be of this file: its source is given up
         */
        void take(Wanted file, long offset, ByteBuffer data);
    }

    private final Sink sink;
    private final Set<Download> live = ConcurrentHashMap.newKeySet();
    private final AtomicInteger done = new AtomicInteger();
    private final AtomicInteger failed = new AtomicInteger();

    /** @param sink gets the content of all files */
    public Downloads(Sink sink) {
        this.sink = sink;
    }

    public int underWay() {
        return live.size();
    }

    /** Complete: the sink has taken each byte. */
    public int done() {
        return done.get();
    }

    public int failed() {
        return failed.get();
    }

    /**
     * What a file is asked for with on one connection.
     *
     * @param offset how much of the file is there
     */
    public record Client(Machine<TransferInput, TransferOutput> machine, LongSupplier offset) {}

    /** How a file is asked for. */
    public interface Protocol {
        /** What asks for the rest of a file behind the offset. */
        Client client(Endpoint source, Wanted file, long offset);

        /** The same on a connection that the source has made, since it cannot be reached. */
        default Client called(Endpoint source, Wanted file, long offset) {
            return client(source, file, offset);
        }
    }

    /** By HTTP, with the number of the file. */
    public static Client gnutella(Endpoint source, Wanted file, long offset) {
        DownloadMachine machine =
                new DownloadMachine(source.toString(), file.number(), file.name(), file.bytes(), offset, USER_AGENT);
        return new Client(machine, machine::offset);
    }

    /** As Napster's clients ask each other. */
    public static Protocol napster(String nick) {
        return new Protocol() {
            @Override
            public Client client(Endpoint source, Wanted file, long offset) {
                return of(new NapsterDownload(nick, file.name(), file.bytes(), offset));
            }

            @Override
            public Client called(Endpoint source, Wanted file, long offset) {
                return of(NapsterDownload.called(nick, file.name(), file.bytes(), offset));
            }

            private Client of(NapsterDownload machine) {
                return new Client(machine, machine::offset);
            }
        };
    }

    /**
     * Begins a download.
     *
     * @param links the host that wants the file
     * @param source a host that has it
     */
    public Download begin(LinkDriver links, Wanted file, Endpoint source, Protocol protocol) {
        Download download = new Download(links, file, protocol);
        download.also(source);
        live.add(download);
        download.next();
        return download;
    }

    /** Who wanted these is gone: they count as neither done nor failed. */
    public void abandon(LinkDriver links) {
        live.removeIf(download -> download.links.equals(links));
    }

    /** One file on its way to one peer. */
    public final class Download implements FetchTalk.Owner {
        private final LinkDriver links;
        private final Wanted file;
        private final Protocol protocol;
        private final Queue<Endpoint> sources = new ConcurrentLinkedQueue<>();
        /** Written by one link after another. */
        private volatile long offset;

        private Download(LinkDriver links, Wanted file, Protocol protocol) {
            this.protocol = protocol;
            this.links = links;
            this.file = file;
        }

        /** Somebody else has the file, too: fetched from when those before are gone. */
        public void also(Endpoint source) {
            sources.add(source);
        }

        private void next() {
            Endpoint source = live.contains(this) ? sources.poll() : null;
            if (source == null) {
                over(failed);
                return;
            }
            TimelyDial.begin(
                    links,
                    source,
                    link -> ByteLink.begin(
                            link, new FetchTalk(protocol.client(source, file, offset), this, Duration.ZERO)),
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
        public void over(FetchTalk.Ending ending, long there) {
            offset = there;
            if (ending instanceof FetchTalk.Ending.Complete) {
                over(done);
            } else {
                next();
            }
        }
    }
}
