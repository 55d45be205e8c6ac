package dev.starling.spaces;

import dev.starling.core.Bytes;
import dev.starling.documents.OpenDocument;
import dev.starling.encoding.PeerId;
import dev.starling.internal.documents.commits.CommitDocuments;
import dev.starling.internal.documents.sync.CommitLog;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.spaces.content.Change;
import dev.starling.internal.spaces.content.Contents;
import dev.starling.internal.spaces.content.OwnFeeds;
import dev.starling.internal.spaces.sync.Signal;
import dev.starling.peer.PeerException;
import dev.starling.peer.Subscription;
import dev.starling.peer.protocol.Inbox;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The open documents of a space. Its methods take the space's lock themselves, and call documents without it. */
final class SpaceDocuments {
    private final SpaceDriver driver;
    private final CommitDocuments.Opener opener;
    private final Map<String, Log> open = new TreeMap<>();
    private final List<Inbox<String>> rebuildListeners = new CopyOnWriteArrayList<>();

    SpaceDocuments(SpaceDriver driver, CommitDocuments.Opener opener) {
        this.driver = driver;
        this.opener = opener;
    }

    OpenDocument open(String name) {
        CommitDocuments.Control control = driver.read(() -> {
            driver.requireOpen();
            Log log = open.computeIfAbsent(name, Log::new);
            log.references++;
            return log.control;
        });
        control.refresh();
        return control.document();
    }

    /** Passes new commits and signals to the open documents. */
    void refresh() {
        List<Runnable> work = new ArrayList<>();
        driver.read(() -> {
            for (String name : driver.contents.takeChanged()) {
                Optional.ofNullable(open.get(name)).ifPresent(log -> work.add(log.control::refresh));
            }
            for (Signal signal : driver.replica.takeSignals()) {
                Bytes device = driver.replica.log().get(signal.seat()).device();
                driver.contents
                        .open(signal)
                        .ifPresent(change -> Optional.ofNullable(open.get(change.document()))
                                .ifPresent(log -> work.add(
                                        () -> log.control.onPresence(SpaceDriver.peerOf(device), change.content()))));
            }
            return work;
        });
        work.forEach(this::runReporting);
    }

    /** Like {@link #refresh}, but also waits for other threads that are in the middle of one. */
    void refreshAll() {
        controls().forEach(control -> runReporting(control::refresh));
    }

    private void runReporting(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException fromObserver) {
            InternalHost.of(driver.host()).handlerFailed("an observer of a space's document", fromObserver);
        }
    }

    Subscription onRebuild(Consumer<? super String> listener) {
        Inbox<String> inbox = driver.host().inbox("rebuilt documents", listener, name -> 0, rebuildListeners::remove);
        rebuildListeners.add(inbox);
        return inbox;
    }

    void stop() {
        rebuildListeners.forEach(Inbox::close);
        controls().forEach(CommitDocuments.Control::stop);
    }

    private List<CommitDocuments.Control> controls() {
        return driver.read(() -> open.values().stream().map(log -> log.control).toList());
    }

    private final class Log implements CommitLog {
        private final String name;
        private final Contents.Cursor cursor;
        final CommitDocuments.Control control;
        int references;
        /** The feed of the client id that the document uses now. */
        private OwnFeeds.@Nullable Writer writer;

        Log(String name) {
            this.name = name;
            cursor = driver.contents.open(name);
            control = opener.open(name, this, problem -> driver.report("has a problem: " + problem));
        }

        @Override
        public Batch readNew() {
            return driver.read(() -> {
                driver.flush();
                return cursor.readNew();
            });
        }

        @Override
        public Batch readAll() {
            return driver.read(() -> {
                driver.flush();
                return cursor.readAll();
            });
        }

        @Override
        public long client() {
            return driver.read(() -> {
                writer = driver.own.current().orElse(null);
                return writer == null ? 0 : writer.client();
            });
        }

        @Override
        public Optional<Writer> newWriter() {
            return driver.read(driver.own::newWriter).map(Lent::new);
        }

        private final class Lent implements Writer {
            private final OwnFeeds.Writer feed;

            Lent(OwnFeeds.Writer feed) {
                this.feed = feed;
            }

            @Override
            public long client() {
                return feed.client();
            }

            @Override
            public void approve(long addedBytes) {
                approveFor(feed, addedBytes);
            }

            @Override
            public void commit(byte[] update) {
                commitTo(feed, update);
            }
        }

        @Override
        public String nameOf(Optional<PeerId> device) {
            return driver.read(
                    () -> SpaceDriver.deviceOf(device.orElse(driver.peer().peerId()))
                            .flatMap(driver.replica.roster()::seatOf)
                            .flatMap(seat -> driver.names().of(seat.person()))
                            .orElse(""));
        }

        @Override
        public String authorOf(long client) {
            return driver.read(() -> {
                driver.flush();
                return driver.contents
                        .seatOf(client)
                        .flatMap(seat ->
                                driver.names().of(driver.replica.log().get(seat).person()))
                        .orElse("");
            });
        }

        @Override
        public void approve(long addedBytes) {
            approveFor(writer, addedBytes);
        }

        private void approveFor(OwnFeeds.@Nullable Writer writer, long addedBytes) {
            if (addedBytes > OwnFeeds.TRANSACTION_BYTES_MAX) {
                throw new PeerException(
                        PeerException.Code.TOO_LARGE,
                        "one edit of a space may add " + OwnFeeds.TRANSACTION_BYTES_MAX + " bytes to a document, not "
                                + addedBytes + "; split it into several edits");
            }
            driver.read(() -> {
                driver.requireOpen();
                if (writer == null || !writer.isValid()) {
                    throw new IllegalStateException("this device cannot edit \"" + name + "\", because "
                            + driver.replica
                                    .seat()
                                    .map(seat -> "its role is " + seat.role() + "; ask an administrator")
                                    .orElse("it is not a member; ask for a new invitation"));
                }
                if (addedBytes > driver.replica.freeBytes()) {
                    throw new PeerException(
                            PeerException.Code.TOO_LARGE,
                            "the space has no room for an edit of " + addedBytes
                                    + " bytes on this device; give the JVM a larger heap (-Xmx)");
                }
                writer.prepare();
                return true;
            });
        }

        @Override
        public void commit(byte[] update) {
            commitTo(Objects.requireNonNull(writer), update);
        }

        /** Only the first of the commits that wait for a signature wakes the space, which then signs and sends all. */
        private void commitTo(OwnFeeds.Writer feed, byte[] update) {
            boolean wakes = driver.read(() -> {
                boolean first = !feed.hasUnsigned();
                long version = driver.replica.version();
                feed.appendUpdate(name, update);
                return first || driver.replica.version() != version;
            });
            if (wakes) {
                driver.change(() -> {});
            }
        }

        @Override
        public void onRebuilt() {
            rebuildListeners.forEach(inbox -> inbox.put(name));
        }

        @Override
        public void onDropped() {
            driver.later(driver.replica::countDropped);
        }

        @Override
        public void signal(Bytes presence) {
            driver.change(() -> {
                if (!driver.hasEnded() && !driver.own.signal(new Change(name, presence))) {
                    driver.report(
                            "has not sent a presence state of " + presence.length() + " bytes; keep it below 60 KiB");
                }
            });
        }

        @Override
        public int peerCount() {
            return driver.read(() -> driver.links.linked().size());
        }

        @Override
        public boolean awaitPeers(Duration timeout) {
            return driver.await(() -> !driver.links.linked().isEmpty(), timeout);
        }

        @Override
        public boolean awaitSynced(Duration timeout) {
            return driver.awaitSynced(timeout);
        }

        @Override
        public boolean awaitStored(Duration timeout) {
            return driver.awaitStored(timeout);
        }

        @Override
        public boolean release() {
            return driver.read(() -> references > 0 && --references == 0 && open.remove(name, this));
        }
    }
}
