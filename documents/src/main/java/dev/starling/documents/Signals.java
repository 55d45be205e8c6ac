package dev.starling.documents;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Hashes;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.rooms.RoomRefusal;
import dev.starling.rooms.SignalInput;
import dev.starling.rooms.SignalMachine;
import dev.starling.rooms.SignalOutput;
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
final class Signals implements AutoCloseable {
    private static final int UNSUPPORTED = 1003;

    private static final long LOOK_NS = 1_000_000_000L;
    /**
     * With y-webrtc, two browsers that call each other simultaneously never connect. So when two peers meet, only one
     * announces its browsers, and only after the other has been silent for this long.
     */
    private static final long PATIENCE_NS = LOOK_NS;

    /** The topic of a room, and its peers at the last check. */
    private record Shared(Topic topic, Set<PeerId> present) {}

    private final ProtocolHost host;
    private final PeerId self;
    private final Gossip gossip;
    private final LinkLoop.Timer timer;

    /** Guards the following fields. */
    private final Object lock = new Object();

    private final SignalMachine machine;
    private final Map<Long, Browser> browsers = new HashMap<>();
    private final Map<String, Shared> topics = new LinkedHashMap<>();
    /** The time at which to announce the local browsers, for each room with a new peer that has sent nothing yet. */
    private final Map<String, Long> unheard = new HashMap<>();

    /** The id of the browser whose message is being handled, or 0. */
    private long speaking;

    private long last;

    private final Env<SignalOutput> env;

    Signals(ProtocolHost host, PeerId self, Gossip gossip, int roomsMax) {
        this.host = host;
        this.self = self;
        this.gossip = gossip;
        machine = new SignalMachine(roomsMax);
        // The machine uses neither time nor randomness.
        env = new GuardedEnv<>(() -> 0, new SplittableRandom(0), this::perform);
        timer = host.home().timer(this::look);
    }

    Visit enter(Browser browser) {
        long visitor;
        synchronized (lock) {
            visitor = ++last;
            browsers.put(visitor, browser);
        }
        return new Visit() {
            @Override
            public void said(Bytes message) {
                host.count("rooms-" + RoomRefusal.MALFORMED.code());
                browser.dismiss(
                        UNSUPPORTED,
                        "signalling accepts only text messages; for a document, add the room name to the URL");
            }

            @Override
            public void said(String text) {
                give(new SignalInput.Said(visitor, text));
            }

            @Override
            public void tooSlow() {
                host.count("rooms-" + RoomRefusal.TOO_SLOW.code());
            }

            @Override
            public void left() {
                give(new SignalInput.Left(visitor));
                synchronized (lock) {
                    browsers.remove(visitor);
                }
            }
        };
    }

    private void heard(String room, String text) {
        synchronized (lock) {
            unheard.remove(room);
            give(new SignalInput.Heard(room, text));
        }
    }

    private void give(SignalInput input) {
        synchronized (lock) {
            speaking = input instanceof SignalInput.Said said ? said.visitor() : 0;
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
                Shared shared = topics.get(room);
                // A topic without peers would queue the message for the first peer, which is about to announce its own
                // browsers.
                if (shared != null && !shared.topic.peers().isEmpty()) {
                    shared.topic.publish(text);
                }
            }
            case SignalOutput.Wanted(String room, boolean wanted) -> wanted(room, wanted);
            case SignalOutput.Refused refused -> Refusals.note(refused.why(), browsers.get(speaking), host);
        }
    }

    private void wanted(String room, boolean wanted) {
        if (wanted) {
            // The name is hashed, because it may reveal something about the room.
            Bytes name = Bytes.wrap(Hashes.sha256(Bytes.utf8(room).shared()));
            Topic topic = gossip.topic("/starling/signalling/" + name.hex());
            topic.subscribe(message -> heard(room, message.text()));
            if (topics.isEmpty()) {
                host.home().execute(this::look);
            }
            topics.put(room, new Shared(topic, new HashSet<>()));
        } else {
            unheard.remove(room);
            Shared left = topics.remove(room);
            if (left != null) {
                left.topic.close();
            }
        }
    }

    /**
     * Announces the local browsers to new peers, which have missed their first messages. It runs on the host's event
     * loop.
     */
    private void look() {
        synchronized (lock) {
            for (String room : List.copyOf(topics.keySet())) {
                Shared shared = Objects.requireNonNull(topics.get(room));
                List<PeerId> now = shared.topic.peers();
                shared.present.retainAll(now);
                boolean met = now.stream().anyMatch(peer -> !shared.present.contains(peer) && self.compareTo(peer) < 0);
                shared.present.addAll(now);
                if (met) {
                    unheard.putIfAbsent(room, host.home().nowNs() + PATIENCE_NS);
                }
                if (unheard.getOrDefault(room, Env.NEVER) <= host.home().nowNs()) {
                    unheard.remove(room);
                    give(new SignalInput.Joined(room));
                }
            }
            timer.at(topics.isEmpty() ? Env.NEVER : host.home().nowNs() + LOOK_NS);
        }
    }

    @Override
    public void close() {
        synchronized (lock) {
            browsers.values().forEach(browser -> browser.dismiss(1001, "this peer is leaving"));
            browsers.clear();
            topics.values().forEach(shared -> shared.topic.close());
            topics.clear();
        }
    }
}
