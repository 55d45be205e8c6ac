package dev.starling.filesharing.napster.live;

import dev.starling.core.Endpoint;
import dev.starling.filesharing.napster.NapsterClient;
import dev.starling.filesharing.napster.NapsterCodec;
import dev.starling.filesharing.napster.NapsterEvent;
import dev.starling.filesharing.napster.NapsterMessage;
import dev.starling.filesharing.transfer.Downloads;
import dev.starling.filesharing.transfer.FileDownload;
import dev.starling.filesharing.transfer.FoundFile;
import dev.starling.filesharing.transfer.ServedFiles;
import dev.starling.filesharing.transfer.SharedFiles;
import dev.starling.internal.host.runner.ProxyBypass;
import dev.starling.overlay.live.TrafficCounter;
import dev.starling.peer.World;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A user's session with a Napster server. It shares a folder, searches, and reconnects when the server returns. */
public final class NapsterSession implements AutoCloseable {
    private static final Duration AGAIN = Duration.ofSeconds(5);

    /**
     * The request for a user's link speed. Share messages get no response, so the response to this one shows that they
     * were processed.
     */
    private static final int LINK = 600;

    private static final int LINK_RESPONSE = 601;

    /** Receives the session's events, on any thread. */
    public interface Listener {
        void found(FoundFile file);

        /** Reports, before {@link #searched}, that the search has returned the maximum number of results. */
        default void resultLimitReached(int limit) {}

        /** Reports that the latest search is complete. */
        void searched();

        /** Reports a successful login and the number of files that the server has indexed. */
        void joined(int files);

        /** Reports, before {@link #joined}, that the server has rejected some files or has not confirmed them. */
        default void notTaken(String why) {}

        /** Reports that the server is unreachable, once per outage. */
        void alone(String why);

        /** Reports that the server has rejected the login. */
        void refused(String why);
    }

    private final World world;
    private final Listener listener;
    private final int files;
    private final NapsterPeer peer;
    private volatile boolean over;
    private volatile boolean outageReported;
    private volatile boolean joined;
    /** The share messages that the server is still processing. */
    private final AtomicReference<@Nullable Offers> offers = new AtomicReference<>();

    /** The server's rejections of the files of one login. */
    private static final class Offers {
        final AtomicInteger refused = new AtomicInteger();
        volatile String why = "";
    }

    private volatile boolean taken;

    /**
     * Creates a session without logging in.
     *
     * @param skipped receives a message for each file that Napster cannot name
     */
    public NapsterSession(
            World world,
            NapsterPeer.Self self,
            Endpoint server,
            Optional<SharedFiles> shared,
            Consumer<String> skipped,
            SplittableRandom random,
            Listener listener) {
        if (!self.bypassProxy()) {
            ProxyBypass.refuse(world, "Napster");
        }
        this.world = world;
        this.listener = listener;
        List<NapsterMessage.Tune> tunes = shared.map(all -> all.tunes(skipped)).orElse(List.of());
        files = tunes.size();
        peer = new NapsterPeer(
                world,
                0,
                self,
                server,
                tunes,
                shared.<ServedFiles>map(all -> all).orElse(ServedFiles.NONE),
                random,
                new TrafficCounter(),
                new PeerEvents());
        peer.keepAlive();
    }

    public void join() {
        peer.join();
    }

    public boolean isLoggedIn() {
        return taken && peer.isLoggedIn();
    }

    public void search(String words) {
        // A quote would end the query, and no shared name contains one.
        peer.search(words.replace('"', ' '));
    }

    public Downloads.Protocol protocol() {
        return Downloads.napster(peer.nick());
    }

    private final class PeerEvents implements NapsterPeer.Listener {
        @Override
        public void found(NapsterPeer who, NapsterEvent.Found found) {
            for (NapsterMessage.Result result : found.results()) {
                String path = result.tune().file();
                long bytes = result.tune().size();
                listener.found(new FoundFile(
                        NapsterCodec.readable(
                                path.substring(Math.max(path.lastIndexOf('/'), path.lastIndexOf('\\')) + 1)),
                        bytes,
                        NapsterCodec.readable(result.nick()),
                        Optional.empty(),
                        new FileDownload.Source(
                                new Endpoint(result.ip(), 0),
                                new Downloads.RemoteFile(0, path, bytes),
                                who.connector(result.nick(), path, bytes))));
            }
            if (found.results().size() >= NapsterClient.RESULTS_MAX) {
                listener.resultLimitReached(NapsterClient.RESULTS_MAX);
            }
            listener.searched();
        }

        @Override
        public void accepted(NapsterPeer who, NapsterMessage.DownloadAccepted where) {
            // No download is waiting for this response any more.
        }

        @Override
        public void loggedIn(NapsterPeer who) {
            outageReported = false;
            joined = true;
            Offers these = new Offers();
            offers.set(these);
            if (files == 0) {
                taken(these, true);
                return;
            }
            who.send(new NapsterMessage.Other(LINK, who.nick()));
            world.spawn("waits for the server", () -> {
                world.sleep(NapsterClient.TIMEOUT);
                taken(these, false);
            });
        }

        @Override
        public void onMessage(NapsterPeer who, NapsterMessage message) {
            Offers these = offers.get();
            if (these != null && message instanceof NapsterMessage.Refused refusal) {
                these.refused.incrementAndGet();
                these.why = NapsterCodec.readable(refusal.text());
            } else if (these != null
                    && message instanceof NapsterMessage.Other other
                    && other.type() == LINK_RESPONSE) {
                taken(these, true);
            }
        }

        private void taken(Offers these, boolean answered) {
            if (over || !offers.compareAndSet(these, null)) {
                return;
            }
            int refused = answered ? Math.min(files, these.refused.get()) : 0;
            if (!answered) {
                listener.notTaken("the server did not confirm within " + NapsterClient.TIMEOUT.toSeconds()
                        + " s that it has indexed the shared files");
            } else if (refused > 0) {
                listener.notTaken("the server has refused " + refused + " of " + files + " files: " + these.why);
            }
            taken = true;
            listener.joined(files - refused);
        }

        @Override
        public void alone(NapsterPeer who, String why) {
            taken = false;
            offers.set(null);
            if (over) {
                return;
            }
            if (!outageReported) {
                outageReported = true;
                listener.alone(why);
            }
            world.spawn("joins again", () -> {
                world.sleep(AGAIN);
                if (!over) {
                    who.join();
                }
            });
        }

        @Override
        public void failed(NapsterPeer who, String what, String why) {
            if (what.equals("login") && joined) {
                // The server may still count the previous connection as logged in.
                who.leave();
            } else if (what.equals("login")) {
                over = true;
                listener.refused(why);
            } else {
                listener.searched();
            }
        }
    }

    @Override
    public void close() {
        over = true;
        peer.close();
    }
}
