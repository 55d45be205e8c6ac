package dev.starling.node.rooms.browser;

import dev.starling.core.Bytes;
import dev.starling.documents.Browser;
import dev.starling.documents.BrowserSession;
import dev.starling.internal.core.json.JsonValues;
import dev.starling.internal.documents.rooms.RoomSeal;
import dev.starling.internal.host.link.TextLink;
import dev.starling.internal.host.problems.Limit;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.webrtc.PeerConnection;
import dev.starling.webrtc.WebRtc;
import java.net.URI;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Joins a y-webrtc room as one more member, which holds the document while no browser is there.
 *
 * <p>This member only answers. When a browser announces itself, the member announces itself to that browser, which
 * then makes the offer. That avoids simultaneous offers, from which y-webrtc does not always recover.
 */
public final class YWebRtcMember {
    private static final int INBOX_MAX = 1024;
    private static final Limit INBOX = new Limit(
            "room-signalling-queue",
            "dropped a message of the y-webrtc signalling server",
            INBOX_MAX + " waiting messages",
            "a browser that does not connect must reload its page");
    private static final Duration RETRY = Duration.ofSeconds(3);
    /** The inbox entries that stand for events of the signalling connection. They are not JSON. */
    private static final String OPENED = "opened";

    private static final String CLOSED = "closed";

    private final WebRtcRoom room;
    private final WebRtc rtc;
    private final ProtocolHost host;
    private final Function<TextLink.Handler, TextLink> signalling;
    private final @Nullable RoomSeal seal;
    private final SecureRandom random = new SecureRandom();
    private final String id = UUID.randomUUID().toString();
    private final BlockingQueue<String> inbox = new ArrayBlockingQueue<>(INBOX_MAX);
    private final Map<String, PeerConnection> browsers = new HashMap<>();
    private volatile boolean disconnected;

    /** @param server the URL of the signalling server, or empty for this peer's own */
    public YWebRtcMember(WebRtcRoom room, WebRtc rtc, Peer peer, Optional<URI> server) {
        this.room = room;
        this.rtc = rtc;
        host = ProtocolHost.of(peer);
        signalling = handler -> server.map(url -> InternalHost.of(host).openWebSocket(url, handler))
                .orElseGet(() -> local(room, handler));
        seal = room.password.isEmpty() ? null : new RoomSeal(room.password, room.name);
    }

    private static TextLink local(WebRtcRoom room, TextLink.Handler handler) {
        Browser self = new Browser() {
            @Override
            public void send(Bytes message) {
                // The signalling server sends only text.
            }

            @Override
            public void send(String text) {
                handler.received(text);
            }

            @Override
            public void disconnect(int code, String why) {
                // The server dismisses this member only when the command ends.
            }
        };
        BrowserSession visit = room.rooms.joinSignalling(room.password, self).orElseThrow();
        handler.opened();
        return new TextLink() {
            @Override
            public void send(String text) {
                visit.onMessage(text);
            }

            @Override
            public void close() {
                visit.onClose();
            }
        };
    }

    /** Stays in the room until the world closes, and reconnects to the signalling server when necessary. */
    public void run() {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                disconnected = false;
                try (TextLink link = signalling.apply(new Events())) {
                    for (String next = inbox.take(); !disconnected; next = inbox.take()) {
                        handle(next, link);
                    }
                }
                inbox.clear();
                room.world.sleep(RETRY);
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        } catch (PeerException e) {
            if (e.code() != PeerException.Code.CLOSED && e.code() != PeerException.Code.INTERRUPTED) {
                throw e;
            }
        }
    }

    private final class Events implements TextLink.Handler {
        @Override
        public void opened() {
            received(OPENED);
        }

        @Override
        public void received(String text) {
            if (!inbox.offer(text)) {
                InternalHost.of(host).reached(INBOX);
            }
        }

        @Override
        public void closed(String reason) {
            room.notes.accept("no connection to the y-webrtc signalling server (" + reason + "); trying again");
            disconnected = true;
            received(CLOSED);
        }
    }

    private void handle(String text, TextLink link) {
        if (text.equals(OPENED)) {
            link.send(JsonValues.write(Map.of("type", "subscribe", "topics", List.of(room.name))));
            publish(Map.of("type", "announce", "from", id), link);
            return;
        }
        try {
            Object parsed = JsonValues.parse(text);
            if (parsed == null) {
                throw new IllegalArgumentException("it is not valid JSON");
            }
            if (parsed instanceof Map<?, ?> message
                    && room.name.equals(message.get("topic"))
                    && open(message.get("data")) instanceof Map<?, ?> data
                    && data.get("from") instanceof String from
                    && !from.equals(id)) {
                Object to = data.get("to");
                if (to == null && "announce".equals(data.get("type"))) {
                    publish(Map.of("type", "announce", "from", id, "to", from), link);
                } else if (id.equals(to) && data.get("signal") instanceof Map<?, ?> signal) {
                    signal(from, signal, link);
                }
            }
        } catch (IllegalArgumentException | PeerException e) {
            room.notes.accept("refused a y-webrtc message: " + e.getMessage());
        }
    }

    private @Nullable Object open(@Nullable Object data) {
        if (seal == null && !(data instanceof String)) {
            return data;
        }
        Optional<Object> opened = seal != null && data instanceof String sealed
                ? seal.open(Base64.getDecoder().decode(sealed))
                : Optional.empty();
        return opened.orElseThrow(() -> new IllegalArgumentException("its password is not this room's secret"));
    }

    private void signal(String from, Map<?, ?> signal, TextLink link) {
        browsers.values().removeIf(connection -> !connection.isOpen());
        if ("offer".equals(signal.get("type")) && signal.get("sdp") instanceof String offer) {
            // An earlier connection of this browser ends by itself.
            PeerConnection connection = room.answer(rtc, offer, false);
            browsers.put(from, connection);
            room.world.spawn("y-webrtc answer", () -> answer(from, connection, link));
        } else if (signal.get("candidate") instanceof Map<?, ?> init && init.get("candidate") instanceof String line) {
            Optional.ofNullable(browsers.get(from)).ifPresent(connection -> connection.addCandidate(line));
        }
    }

    private void answer(String to, PeerConnection connection, TextLink link) {
        try {
            Map<String, String> answer = Map.of("type", "answer", "sdp", connection.localDescription());
            publish(Map.of("type", "signal", "from", id, "to", to, "signal", answer), link);
        } catch (PeerException e) {
            room.notes.accept("cannot answer a y-webrtc offer: " + e.getMessage());
        }
    }

    private void publish(Map<String, ?> data, TextLink link) {
        Object content = seal == null ? data : Base64.getEncoder().encodeToString(seal.seal(data, random));
        link.send(JsonValues.write(Map.of("type", "publish", "topic", room.name, "data", content)));
    }
}
