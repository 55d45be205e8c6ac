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

/** Where browsers with {@code y-webrtc} find each other, also at different peers: each room is a topic among these. */
final class Signals implements AutoCloseable {
    private static final int UNSUPPORTED = 1003;

    private static final long LOOK_NS = 1_000_000_000L;
    /**
     * Two browsers that call each other at the same time miss each other for good (y-webrtc). So of two peers who meet one says who is
     * there, and only when the other has said nothing for so long.
     */
    private static final long PATIENCE_NS = LOOK_NS;

    /** A room among peers, and those who were in it at the last look. */
    private record Shared(Topic topic, Set<PeerId> present) {}

    private final ProtocolHost host;
    private final PeerId self;
    private final Gossip gossip;
    private final LinkLoop.Timer timer;

    /** Guards what follows. */
    private final Object lock = new Object();

    private final SignalMachine machine;
    private final Map<Long, Browser> browsers = new HashMap<>();
    private final Map<String, Shared> topics = new LinkedHashMap<>();
    /** Rooms in which somebody new has said nothing yet, and when he is told who is there. */
    private final Map<String, Long> unheard = new HashMap<>();

    /** The visitor whose message is being handled; 0 for none. */
    private long speaking;

    private long last;

    private final Env<SignalOutput> env;

    Signals(ProtocolHost host, PeerId self, Gossip gossip, int roomsMax) {
        this.host = host;
        this.self = self;
        this.gossip = gossip;
        machine = new SignalMachine(roomsMax);
        // It has no deadlines, and draws nothing.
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
                browser.dismiss(UNSUPPORTED, "signalling has texts; a document's address has the name of a room");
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
                // A topic would keep it for the first who comes, who is about to speak himself.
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
            // Others' rooms have names that say something.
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

    /** On the home loop: who has only come has not heard what was said before. */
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
