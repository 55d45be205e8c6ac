package dev.starling.documents;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.documents.rooms.RoomRefusal;
import dev.starling.internal.documents.rooms.SignalInput;
import dev.starling.internal.documents.rooms.SignalMachine;
import dev.starling.internal.documents.rooms.SignalOutput;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.topics.Gossip;
import dev.starling.topics.Topic;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * A signalling server for {@code y-webrtc}. Each room is a GossipSub topic, so browsers find each other even if they
 * are connected to different peers.
 */
final class SignallingServer implements AutoCloseable {
    private static final int UNSUPPORTED = 1003;

    private static final long TICK_NS = 1_000_000_000L;
    /**
     * With y-webrtc, two browsers that call each other simultaneously never connect. So when two peers meet, only one
     * announces its browsers, and only after the other has been silent for this long.
     */
    private static final long ANNOUNCE_DELAY_NS = TICK_NS;

    /** The topic of a room, and its peers at the last check. */
    private record RoomTopic(Topic topic, Set<PeerId> present) {}

    private final ProtocolHost host;
    private final PeerId self;
    private final Gossip gossip;
    private final int roomsMax;
    private final LinkLoop.Timer timer;

    /** Guards the following fields. */
    private final Object lock = new Object();

    private final SignalMachine machine;
    private final Map<Long, Browser> browsers = new HashMap<>();
    private final Map<String, RoomTopic> topics = new LinkedHashMap<>();
    /** The time at which to announce the local browsers, for each room with a new peer that has sent nothing yet. */
    private final Map<String, Long> announceAtNs = new HashMap<>();

    /** The id of the browser whose message is being handled, or 0. */
    private long currentVisitor;

    private long last;

    private final Env<SignalOutput> env;

    SignallingServer(ProtocolHost host, PeerId self, Gossip gossip, int roomsMax) {
        this.host = host;
        this.self = self;
        this.gossip = gossip;
        this.roomsMax = roomsMax;
        machine = new SignalMachine(roomsMax);
        // The machine uses neither time nor randomness.
        env = new GuardedEnv<>(() -> 0, new SplittableRandom(0), this::perform);
        timer = host.eventLoop().timer(this::tick);
    }

    BrowserSession enter(Browser browser) {
        long visitor;
        synchronized (lock) {
            visitor = ++last;
            browsers.put(visitor, browser);
        }
        return new BrowserSession() {
            @Override
            public void onMessage(Bytes message) {
                host.incrementCounter("rooms-" + RoomRefusal.MALFORMED.code());
                browser.disconnect(
                        UNSUPPORTED,
                        "signalling accepts only text messages; for a document, add the room name to the URL");
            }

            @Override
            public void onMessage(String text) {
                handle(new SignalInput.Said(visitor, text));
            }

            @Override
            public void onSlowReader() {
                host.incrementCounter("rooms-" + RoomRefusal.TOO_SLOW.code());
                ProblemReporter.reached(host, RoomLimits.SLOW_BROWSER);
            }

            @Override
            public void onClose() {
                handle(new SignalInput.Left(visitor));
                synchronized (lock) {
                    browsers.remove(visitor);
                }
            }
        };
    }

    private void onRemoteMessage(String room, String text) {
        synchronized (lock) {
            announceAtNs.remove(room);
            handle(new SignalInput.Heard(room, text));
        }
    }

    private void handle(SignalInput input) {
        synchronized (lock) {
            currentVisitor = input instanceof SignalInput.Said said ? said.visitor() : 0;
            machine.handle(input, env);
        }
    }

    private void perform(SignalOutput output) {
        switch (output) {
            case SignalOutput.Send(List<Long> to, String text) -> {
                for (long visitor : to) {
                    Browser browser = browsers.get(visitor);
                    if (browser != null) {
                        browser.send(text);
                    }
                }
            }
            case SignalOutput.Publish(String room, String text) -> {
                RoomTopic shared = topics.get(room);
                // A topic without peers would queue the message for the first peer, which is about to announce its own
                // browsers.
                if (shared != null
                        && !shared.topic.peers().isEmpty()
                        && shared.topic
                                .tryPublish(Bytes.utf8(text).backingArray())
                                .isEmpty()) {
                    // Browsers repeat their announcements.
                    host.incrementCounter("rooms-" + RoomRefusal.TOO_SLOW.code());
                }
            }
            case SignalOutput.Wanted(String room, boolean wanted) -> wanted(room, wanted);
            case SignalOutput.Refused refused -> {
                RejectionReporter.report(refused.why(), browsers.get(currentVisitor), host);
                RoomLimits.ofSignalling(refused.why(), roomsMax)
                        .ifPresent(limit -> ProblemReporter.reached(host, limit));
            }
        }
    }

    private void wanted(String room, boolean wanted) {
        if (wanted) {
            // The name is hashed, because it may reveal something about the room.
            Bytes name = Bytes.wrap(Hashes.sha256(Bytes.utf8(room).backingArray()));
            Topic topic = gossip.topic("/starling/signalling/" + name.hex(), options -> options.warnIfAlone(false));
            // Signals have no value after their browsers have left.
            InternalHost.of(host).linger().remove(topic);
            // A browser whose signal is lost announces itself again.
            topic.subscribe(message -> onRemoteMessage(room, message.text())).onFailure(lost -> {});
            if (topics.isEmpty()) {
                host.eventLoop().execute(this::tick);
            }
            topics.put(room, new RoomTopic(topic, new HashSet<>()));
        } else {
            announceAtNs.remove(room);
            RoomTopic left = topics.remove(room);
            if (left != null) {
                left.topic.close();
            }
        }
    }

    /**
     * Announces the local browsers to new peers, which have missed their first messages. It runs on the host's event
     * loop.
     */
    private void tick() {
        synchronized (lock) {
            for (String room : List.copyOf(topics.keySet())) {
                RoomTopic shared = Objects.requireNonNull(topics.get(room));
                List<PeerId> now = shared.topic.peers();
                shared.present.retainAll(now);
                boolean met = now.stream().anyMatch(peer -> !shared.present.contains(peer) && self.compareTo(peer) < 0);
                shared.present.addAll(now);
                if (met) {
                    announceAtNs.putIfAbsent(room, host.eventLoop().nowNs() + ANNOUNCE_DELAY_NS);
                }
                if (announceAtNs.getOrDefault(room, Env.NEVER)
                        <= host.eventLoop().nowNs()) {
                    announceAtNs.remove(room);
                    handle(new SignalInput.Joined(room));
                }
            }
            timer.at(topics.isEmpty() ? Env.NEVER : host.eventLoop().nowNs() + TICK_NS);
        }
    }

    @Override
    public void close() {
        synchronized (lock) {
            browsers.values().forEach(browser -> browser.disconnect(1001, "this peer is leaving"));
            browsers.clear();
            topics.values().forEach(shared -> shared.topic.close());
            topics.clear();
        }
    }
}
