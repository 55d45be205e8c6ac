package dev.starling.internal.groups;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.ClusterKeys;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.host.spi.InternalPublication;
import dev.starling.internal.srp.SrpMachine;
import dev.starling.peer.Message;
import dev.starling.peer.PeerException;
import dev.starling.peer.ProtocolStore;
import dev.starling.peer.Publication;
import dev.starling.peer.PublishOptions;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The key rotations that one peer has made or followed (docs/protocol/srp.md §19). Their old groups are retired, so the
 * peer sends nothing more there. It publishes its own rotations again whenever they leave its cache, so that a member
 * learns of them however late it returns. In a group whose owner it follows, it has the machine hold its messages until it knows that it
 * has missed no rotation. This class is thread-safe.
 */
final class KeyRotations {
    /**
     * Its records are the hash of a retired group and that of the rotation, or the two ids of a current group and the key of an owner that
     * this peer follows. Its blob has the own rotations.
     */
    static final String STORE_NAME = "srp-rotations";

    private static final PublishOptions OPTIONS =
            PublishOptions.DEFAULT.event(KeyRotationCodec.EVENT).ttl(Duration.ofDays(7));

    private static final int ID_BYTES = 32;
    private static final int HEADER_BYTES = 3 * ID_BYTES + Integer.BYTES;
    private static final int OWN_MAX = 256;
    private static final long OWN_BYTES_MAX = 4 << 20;

    /** The shortest interval between two renewals of a rotation, which a flooded cache may evict at once. */
    private static final long RENEWAL_NS = 60 * SECOND;

    /** A rotation that this peer has made. */
    private static final class Own {
        final ClusterKeys retired;
        final Bytes message;
        /** The id of its latest copy. */
        Bytes packetId = Bytes.wrap(new byte[ID_BYTES]);
        /** The token of its latest publication. */
        long token;

        long nextRenewalNs = Long.MIN_VALUE;

        Own(ClusterKeys retired, Bytes message) {
            this.retired = retired;
            this.message = message;
        }
    }

    private final SrpHost peer;
    /** Oldest first. */
    private final List<Own> own = new ArrayList<>(0);

    // These sets are never iterated.
    private final Set<Bytes> retired = new HashSet<>(0);
    private final Set<Bytes> handled = new HashSet<>(0);
    /** The ids of each group and the key of an owner whose rotation this peer expects. */
    private final Set<Bytes> followed = new LinkedHashSet<>(0);

    private @Nullable ProtocolStore store;
    /** Confined to the event loop. */
    private long nextCheckNs = Long.MIN_VALUE;

    KeyRotations(SrpHost peer) {
        this.peer = peer;
    }

    /** Loads the rotations of earlier runs. */
    synchronized void open(ProtocolStore opened) {
        store = opened;
        for (Bytes record : opened.records()) {
            if (record.length() == 2 * ID_BYTES) {
                retired.add(record.slice(0, ID_BYTES));
                handled.add(record);
            } else if (record.length() == 3 * ID_BYTES) {
                followed.add(record);
            }
        }
        for (Bytes record : followed) {
            peer.withMachine(machine -> machine.expectRotation(id(record, 0, 0), id(record, 0, 1)));
        }
        Bytes blob = opened.readBlob();
        for (int at = 0; at + HEADER_BYTES <= blob.length(); ) {
            int length = ByteBuffer.wrap(blob.backingArray()).getInt(at + 3 * ID_BYTES);
            if (length < 0 || length > blob.length() - at - HEADER_BYTES) {
                return;
            }
            ClusterKeys keys = ClusterKeys.of(id(blob, at, 0), id(blob, at, 1));
            Own rotation = new Own(keys, blob.slice(at + HEADER_BYTES, at + HEADER_BYTES + length));
            rotation.packetId = id(blob, at, 2);
            own.add(rotation);
            at += HEADER_BYTES + length;
        }
    }

    private static Bytes id(Bytes blob, int at, int index) {
        return blob.slice(at + index * ID_BYTES, at + (index + 1) * ID_BYTES);
    }

    private void save() {
        if (store != null) {
            store.writeBlob(Bytes.concat(own.stream()
                    .map(rotation -> Bytes.concat(
                            rotation.retired.clusterId(),
                            rotation.retired.sharedKey(),
                            rotation.packetId,
                            Bytes.wrap(ByteBuffer.allocate(Integer.BYTES)
                                    .putInt(rotation.message.length())
                                    .array()),
                            rotation.message))
                    .toArray(Bytes[]::new)));
        }
    }

    private static Bytes hashOf(ClusterKeys keys) {
        return Bytes.wrap(Hashes.sha256(MessageDispatcher.groupOf(keys).backingArray()));
    }

    /** Returns the name that all copies of a rotation share. */
    static Bytes nameOf(ClusterKeys retired, Bytes owner, Bytes message) {
        return Bytes.concat(hashOf(retired), Bytes.wrap(Hashes.sha256(owner.backingArray(), message.backingArray())));
    }

    /** Publishes a rotation and retires its group. */
    synchronized Publication rotate(ClusterKeys keys, Bytes message) {
        Own rotation = new Own(keys, message);
        Publication publication = publish(rotation);
        own.removeIf(earlier -> earlier.retired.equals(keys) && earlier.message.equals(message));
        own.add(rotation);
        while (own.size() > OWN_MAX
                || own.stream().mapToLong(one -> one.message.length()).sum() > OWN_BYTES_MAX) {
            own.removeFirst();
        }
        retire(keys);
        markHandled(nameOf(keys, peer.identity().publicKey(), message));
        return publication;
    }

    private Publication publish(Own rotation) {
        long token = peer.nextToken();
        InternalPublication publication = peer.publish(token, rotation.retired, OPTIONS, rotation.message);
        publication.exempt();
        rotation.token = token;
        return publication;
    }

    /** Stores an own rotation once the protocol has accepted it. Any other publication is ignored. */
    synchronized void onPublished(long token, Bytes packetId) {
        for (Own rotation : own) {
            if (rotation.token == token) {
                rotation.token = 0;
                rotation.packetId = packetId;
                save();
            }
        }
    }

    /** Publishes the own rotations that have left the cache. Runs on the event loop after each input. */
    void renew(SrpMachine machine, long nowNs) {
        if (nowNs < nextCheckNs || machine.linkCount() == 0) {
            return;
        }
        nextCheckNs = nowNs + SECOND;
        synchronized (this) {
            for (Own rotation : own) {
                if (rotation.token == 0 && nowNs >= rotation.nextRenewalNs && !machine.isCached(rotation.packetId)) {
                    rotation.nextRenewalNs = nowNs + RENEWAL_NS;
                    try {
                        publish(rotation);
                    } catch (PeerException busyOrClosed) {
                        return;
                    }
                }
            }
        }
    }

    /** Expects a rotation from an owner, also in later runs, whose stored messages could leave before the application says so again. */
    synchronized void follow(ClusterKeys keys, Bytes owner) {
        Bytes record = Bytes.concat(MessageDispatcher.groupOf(keys), owner);
        if (owner.equals(peer.identity().publicKey()) || isRetired(keys) || !followed.add(record)) {
            return;
        }
        if (store != null) {
            store.add(record);
        }
        peer.withMachine(machine -> machine.expectRotation(keys.clusterId(), keys.subclusterId()));
    }

    /** Retires a group as soon as a followed owner's rotation arrives, because its handler may run later. Runs on the event loop. */
    synchronized void onDelivered(SrpMachine machine, ClusterKeys keys, Message message) {
        if (JoinedCluster.isRotation(message)
                && followed.contains(Bytes.concat(MessageDispatcher.groupOf(keys), message.signer()))
                && KeyRotationCodec.read(message.payload(), peer.identity()).isPresent()) {
            retire(keys);
            machine.rotated(keys.clusterId(), keys.subclusterId(), KeyRotationCodec.EVENT);
        }
    }

    /** Retires a group whose rotation the application is about to get. */
    void onHandling(ClusterKeys keys) {
        retire(keys);
        peer.withMachine(machine -> machine.rotated(keys.clusterId(), keys.subclusterId(), KeyRotationCodec.EVENT));
    }

    /** Expects no further rotation of a group. */
    synchronized void unfollow(ClusterKeys keys, Bytes owner) {
        Bytes record = Bytes.concat(MessageDispatcher.groupOf(keys), owner);
        if (followed.remove(record) && store != null) {
            store.remove(record);
        }
    }

    /** Retires a group for this run. */
    private synchronized void retire(ClusterKeys keys) {
        retired.add(hashOf(keys));
    }

    synchronized boolean isRetired(ClusterKeys keys) {
        return !retired.isEmpty() && retired.contains(hashOf(keys));
    }

    /** Records that the application knows of a rotation, so that later runs ignore its copies and retire its group. */
    synchronized void markHandled(Bytes name) {
        if (handled.add(name) && store != null) {
            store.add(name);
        }
    }

    /** Returns a modifiable copy of the names of the rotations that the application knows. */
    synchronized Set<Bytes> handled() {
        return new HashSet<>(handled);
    }
}
