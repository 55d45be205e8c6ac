package dev.starling.node.rooms.browser;

import dev.starling.core.Bytes;
import dev.starling.documents.Browser;
import dev.starling.documents.BrowserRooms;
import dev.starling.documents.BrowserSession;
import dev.starling.internal.host.flow.ByteBudget;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import dev.starling.webrtc.ChannelMessage;
import dev.starling.webrtc.DataChannel;
import java.io.ByteArrayOutputStream;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Connects a browser's data channel with a room or with the signalling server, as a WebSocket would. */
final class ChannelBrowser implements Browser {
    /** A browser whose backlog exceeds two documents of the maximum size is disconnected. */
    private static final long BACKLOG_BYTES_MAX = 32 << 20;

    private static final int MESSAGE_BYTES_MAX = 16 << 20;
    private static final int MESSAGE_OVERHEAD_BYTES = 64;
    /** Ends the queue. No other message is an empty text. */
    private static final ChannelMessage END = new ChannelMessage(Bytes.EMPTY, true);

    private final DataChannel channel;
    private final boolean ownPage;
    private final Consumer<String> notes;
    private final BlockingQueue<ChannelMessage> outbox = new LinkedBlockingQueue<>();
    private final AtomicLong backlogBytes = new AtomicLong();
    private final ByteBudget.Backlog backlog = newBacklog();
    private volatile boolean tooSlow;

    /**
     * @param ownPage whether the browser runs the exported page. That page starts each binary message with a byte that
     *     is 1 if the message continues in the next one, and it understands the reason for a dismissal
     */
    ChannelBrowser(DataChannel channel, boolean ownPage, Consumer<String> notes) {
        this.channel = channel;
        this.ownPage = ownPage;
        this.notes = notes;
    }

    private ByteBudget.Backlog newBacklog() {
        return HeapBudgets.PROCESS
                .get(HeapBudgets.Use.BACKLOGS)
                .backlog(() -> Thread.startVirtualThread(this::dropAsTooSlow));
    }

    /** Passes messages in both directions until the channel closes. */
    void serve(World world, BrowserRooms rooms, BrowserSession visit) {
        world.spawn("browser writer", this::write);
        ByteArrayOutputStream joined = new ByteArrayOutputStream();
        try (channel;
                ByteBudget.Backlog partial = newBacklog()) {
            for (Optional<ChannelMessage> next = channel.receive(); next.isPresent(); next = channel.receive()) {
                Bytes data = next.get().data();
                if (next.get().isText()) {
                    visit.onMessage(data.text());
                } else if (!ownPage || data.isEmpty()) {
                    visit.onMessage(data);
                } else if (joined.size() + data.length() > MESSAGE_BYTES_MAX) {
                    rooms.onMessageTooLong(MESSAGE_BYTES_MAX);
                    break;
                } else {
                    joined.write(data.backingArray(), 1, data.length() - 1);
                    if (data.at(0) == 0) {
                        visit.onMessage(Bytes.wrap(joined.toByteArray()));
                        joined = new ByteArrayOutputStream();
                    }
                    // The buffer doubles as it grows.
                    partial.update(2L * joined.size());
                    partial.progressed();
                }
            }
        } catch (PeerException lost) {
            // The connection has failed and was counted. The browser connects again if it is still there.
        } finally {
            backlog.close();
            outbox.add(END);
            if (tooSlow) {
                visit.onSlowReader();
            }
            visit.onClose();
        }
    }

    private void write() {
        try (channel) {
            for (ChannelMessage next = outbox.take(); !next.equals(END); next = outbox.take()) {
                if (next.isText()) {
                    channel.send(next.text());
                } else {
                    channel.send(next.data().backingArray());
                }
                backlog.update(backlogBytes.addAndGet(-cost(next)));
            }
        } catch (PeerException e) {
            if (e.code() == PeerException.Code.TOO_LARGE) {
                refused("the document has outgrown the 256 KiB that y-webrtc can send in one message; use y-websocket");
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    private static long cost(ChannelMessage message) {
        return (long) message.data().length() + MESSAGE_OVERHEAD_BYTES;
    }

    private void enqueue(ChannelMessage message) {
        if (backlogBytes.addAndGet(cost(message)) <= BACKLOG_BYTES_MAX) {
            outbox.add(message);
            backlog.update(backlogBytes.get());
        } else {
            dropAsTooSlow();
        }
    }

    private void dropAsTooSlow() {
        if (!tooSlow) {
            tooSlow = true;
            channel.close();
        }
    }

    @Override
    public void send(Bytes message) {
        enqueue(new ChannelMessage(message, false));
    }

    @Override
    public void send(String text) {
        enqueue(new ChannelMessage(Bytes.utf8(text), true));
    }

    @Override
    public void disconnect(int code, String why) {
        if (ownPage) {
            send("close " + code + " " + why);
        }
        outbox.add(END);
    }

    @Override
    public void refused(String why) {
        notes.accept("refused a browser: " + why);
    }
}
