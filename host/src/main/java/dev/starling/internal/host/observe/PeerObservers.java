package dev.starling.internal.host.observe;

import dev.starling.core.Bytes;
import dev.starling.internal.libp2p.gossipsub.GossipOutput;
import dev.starling.internal.libp2p.swarm.ConnectionInput;
import dev.starling.internal.libp2p.swarm.ConnectionOutput;
import dev.starling.internal.libp2p.swarm.SwarmInput;
import dev.starling.internal.libp2p.swarm.SwarmOutput;
import dev.starling.peer.Connection;
import dev.starling.peer.PeerException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** The observers of one peer. Without any, an event costs one read of a field and no allocation. This class is thread-safe. */
public final class PeerObservers implements PeerObserver {
    private static final PeerObserver[] NONE = {};

    private final Map<Class<?>, List<?>> byFeature = new ConcurrentHashMap<>(1);
    private volatile PeerObserver[] all = NONE;
    private volatile DhtObserver dht = DhtObserver.NONE;
    private volatile boolean closed;

    /** Sets the only observer of the peer's DHT. */
    public void observeDht(DhtObserver observer) {
        dht = observer;
    }

    public DhtObserver dht() {
        return dht;
    }

    /** Returns the thread-safe, modifiable list of the observers of a feature that has its own interface for them. */
    @SuppressWarnings("unchecked") // Only this method creates a list, with the element type of its key.
    public <T> List<T> ofFeature(Class<T> type) {
        return (List<T>) byFeature.computeIfAbsent(type, key -> new CopyOnWriteArrayList<T>());
    }

    public synchronized void add(PeerObserver observer) {
        PeerObserver[] more = Arrays.copyOf(all, all.length + 1);
        more[more.length - 1] = observer;
        all = more;
    }

    /** Removes an observer, also from the lists of the features. */
    public synchronized void remove(PeerObserver observer) {
        byFeature.values().forEach(list -> list.remove(observer));
        PeerObserver[] before = all;
        all = Arrays.stream(before).filter(each -> !each.equals(observer)).toArray(PeerObserver[]::new);
    }

    /** Returns whether the peer has closed or crashed. */
    public boolean isClosed() {
        return closed;
    }

    @Override
    public void swarmInput(SwarmInput input) {
        for (PeerObserver observer : all) {
            observer.swarmInput(input);
        }
    }

    @Override
    public void swarmOutput(SwarmOutput output) {
        for (PeerObserver observer : all) {
            observer.swarmOutput(output);
        }
    }

    @Override
    public void connectionInput(Connection connection, ConnectionInput input) {
        for (PeerObserver observer : all) {
            observer.connectionInput(connection, input);
        }
    }

    @Override
    public void connectionOutput(Connection connection, ConnectionOutput output) {
        for (PeerObserver observer : all) {
            observer.connectionOutput(connection, output);
        }
    }

    @Override
    public void connectionEnded(Connection connection, String code, String reason) {
        for (PeerObserver observer : all) {
            observer.connectionEnded(connection, code, reason);
        }
    }

    @Override
    public void connectFailed(PeerException cause) {
        for (PeerObserver observer : all) {
            observer.connectFailed(cause);
        }
    }

    @Override
    public void streamOpened(Connection connection, long stream, Thread opener) {
        for (PeerObserver observer : all) {
            observer.streamOpened(connection, stream, opener);
        }
    }

    @Override
    public void handlerStarted(Connection connection, long stream) {
        for (PeerObserver observer : all) {
            observer.handlerStarted(connection, stream);
        }
    }

    @Override
    public void handlerFailed(Exception cause) {
        for (PeerObserver observer : all) {
            observer.handlerFailed(cause);
        }
    }

    @Override
    public void handlerEnded() {
        for (PeerObserver observer : all) {
            observer.handlerEnded();
        }
    }

    @Override
    public void topicPublish(long token, String topic, Bytes message) {
        for (PeerObserver observer : all) {
            observer.topicPublish(token, topic, message);
        }
    }

    @Override
    public void gossipOutput(GossipOutput output) {
        for (PeerObserver observer : all) {
            observer.gossipOutput(output);
        }
    }

    @Override
    public void warning(String what, String why) {
        for (PeerObserver observer : all) {
            observer.warning(what, why);
        }
    }

    @Override
    public void closed(String reason) {
        closed = true;
        for (PeerObserver observer : all) {
            observer.closed(reason);
        }
    }
}
