package dev.starling.programs.napster;

import dev.starling.core.Endpoint;
import dev.starling.napster.NapsterCodec;
import dev.starling.napster.NapsterEvent;
import dev.starling.napster.NapsterMessage;
import dev.starling.peer.World;
import dev.starling.programs.Traffic;
import dev.starling.programs.transfer.Downloads;
import dev.starling.programs.transfer.FileFetch;
import dev.starling.programs.transfer.FoundFile;
import dev.starling.programs.transfer.OwnFiles;
import dev.starling.programs.transfer.SharedFiles;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** Somebody at a Napster server: shares a folder, searches, gets files that can be fetched, and comes back when the server does. */
public final class NapsterMember implements AutoCloseable {
    private static final Duration AGAIN = Duration.ofSeconds(5);

    /** What it tells; on any thread. */
    public interface Watch {
        void found(FoundFile file);

        /** The latest search is over. */
        void searched();

        /** The server has let it in, and knows of so many of its files. */
        void joined(int files);

        /** The server is not there; told once until it is. */
        void alone(String why);

        /** The server does not want it. */
        void refused(String why);
    }

    private final World world;
    private final Watch watch;
    private final int files;
    private final NapsterPeer peer;
    private volatile boolean over;
    private volatile boolean told;
    private volatile boolean joined;

    /**
     * One that has not logged in.
     *
     * @param unsaid told which files have no name there, for people
     */
    public NapsterMember(
            World world,
            NapsterPeer.Self self,
            Endpoint server,
            Optional<SharedFiles> shared,
            Consumer<String> unsaid,
            SplittableRandom random,
            Watch watch) {
        this.world = world;
        this.watch = watch;
        List<NapsterMessage.Tune> tunes = shared.map(all -> all.tunes(unsaid)).orElse(List.of());
        files = tunes.size();
        peer = new NapsterPeer(
                world,
                0,
                self,
                server,
                tunes,
                shared.<OwnFiles>map(all -> all).orElse(OwnFiles.NONE),
                random,
                new Traffic(),
                new Told());
    }

    public void join() {
        peer.join();
    }

    public boolean isLoggedIn() {
        return peer.isLoggedIn();
    }

    public void search(String words) {
        // A quote would end the words, and nobody's file has one.
        peer.search(words.replace('"', ' '));
    }

    public Downloads.Protocol protocol() {
        return Downloads.napster(peer.nick());
    }

    private final class Told implements NapsterPeer.Watch {
        @Override
        public void found(NapsterPeer who, NapsterEvent.Found found) {
            for (NapsterMessage.Result result : found.results()) {
                String path = result.tune().file();
                long bytes = result.tune().size();
                watch.found(new FoundFile(
                        NapsterCodec.readable(
                                path.substring(Math.max(path.lastIndexOf('/'), path.lastIndexOf('\\')) + 1)),
                        bytes,
                        NapsterCodec.readable(result.nick()),
                        Optional.empty(),
                        new FileFetch.Source(
                                new Endpoint(result.ip(), 0),
                                new Downloads.Wanted(0, path, bytes),
                                who.way(result.nick(), path, bytes))));
            }
            watch.searched();
        }

        @Override
        public void accepted(NapsterPeer who, NapsterMessage.DownloadAccepted where) {
            // Of something that nobody waits for any longer.
        }

        @Override
        public void loggedIn(NapsterPeer who) {
            told = false;
            joined = true;
            watch.joined(files);
        }

        @Override
        public void alone(NapsterPeer who, String why) {
            if (over) {
                return;
            }
            if (!told) {
                told = true;
                watch.alone(why);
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
                // Our last connection may still count there.
                who.leave();
            } else if (what.equals("login")) {
                over = true;
                watch.refused(why);
            } else {
                watch.searched();
            }
        }
    }

    @Override
    public void close() {
        over = true;
        peer.close();
    }
}
