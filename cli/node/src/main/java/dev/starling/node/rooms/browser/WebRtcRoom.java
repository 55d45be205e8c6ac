package dev.starling.node.rooms.browser;

import dev.starling.documents.BrowserRooms;
import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import dev.starling.webrtc.DataChannel;
import dev.starling.webrtc.PeerConnection;
import dev.starling.webrtc.WebRtc;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Serves one room to browsers that connect by WebRTC. This class is thread-safe. */
public final class WebRtcRoom implements AutoCloseable {
    private static final int CONNECTIONS_MAX = 256;
    /** The page has a channel for the room and one for calls, and replaces them when it reconnects. */
    private static final int CHANNELS_PER_CONNECTION_MAX = 4;
    /** A connection without a channel for this long is closed. */
    private static final Duration IDLE = Duration.ofSeconds(40);

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);
    private static final String SIGNALLING_LABEL = "signalling";

    final World world;
    final BrowserRooms rooms;
    final String name;
    final String password;
    final Consumer<String> notes;

    private final Semaphore places = new Semaphore(CONNECTIONS_MAX);
    private volatile boolean closed;

    public WebRtcRoom(World world, BrowserRooms rooms, String name, String password, Consumer<String> notes) {
        this.world = world;
        this.rooms = rooms;
        this.name = name;
        this.password = password;
        this.notes = notes;
    }

    public String name() {
        return name;
    }

    boolean isClosed() {
        return closed;
    }

    /**
     * Answers an offer, and serves the connection's channels in the background.
     *
     * @param ownPage see {@link ChannelBrowser}
     * @throws PeerException with {@code BUSY} if there are too many connections, or like {@link WebRtc#answer}
     */
    PeerConnection answer(WebRtc rtc, String offer, boolean ownPage) {
        if (!places.tryAcquire()) {
            rooms.onConnectionRefused(CONNECTIONS_MAX);
            throw new PeerException(
                    PeerException.Code.BUSY,
                    CONNECTIONS_MAX
                            + " browsers are connected by WebRTC, which is the limit; try again when one has left");
        }
        try {
            PeerConnection connection = rtc.answer(offer);
            world.spawn("browser", () -> serve(connection, ownPage));
            return connection;
        } catch (PeerException e) {
            places.release();
            throw e;
        }
    }

    /** Closes the rooms, and waits briefly for the pages to disconnect, because the end of the process would discard their notice. */
    @Override
    public void close() {
        closed = true;
        rooms.close();
        try {
            if (places.tryAcquire(CONNECTIONS_MAX, CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                places.release(CONNECTIONS_MAX);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void serve(PeerConnection connection, boolean ownPage) {
        AtomicInteger channels = new AtomicInteger();
        try (connection) {
            connection.awaitConnected();
            while (true) {
                Optional<DataChannel> next = connection.accept(IDLE);
                if (next.isEmpty() && channels.get() == 0) {
                    return;
                }
                next.ifPresent(channel -> admit(channel, ownPage, channels));
            }
        } catch (PeerException e) {
            if (e.code() == PeerException.Code.UNREACHABLE) {
                notes.accept("a browser could not connect: " + e.getMessage());
            }
        } finally {
            places.release();
        }
    }

    private void admit(DataChannel channel, boolean ownPage, AtomicInteger channels) {
        if (closed) {
            // The offer of this connection was answered before the room closed.
            channel.close();
            return;
        }
        if (channels.get() >= CHANNELS_PER_CONNECTION_MAX) {
            notes.accept("refused a browser: it has opened more than " + CHANNELS_PER_CONNECTION_MAX + " channels");
            channel.close();
            return;
        }
        channels.incrementAndGet();
        world.spawn("browser channel", () -> {
            ChannelBrowser browser = new ChannelBrowser(channel, ownPage, notes);
            try {
                browser.serve(
                        world,
                        rooms,
                        ownPage && channel.label().equals(SIGNALLING_LABEL)
                                ? rooms.joinSignalling(password, browser).orElseThrow()
                                : rooms.joinRoom(name, password, browser));
            } finally {
                channels.decrementAndGet();
            }
        });
    }
}
