package dev.starling.internal.libp2p.gossipsub;

import dev.starling.config.GossipConfig;
import dev.starling.core.Bytes;
import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.libp2p.GossipMessage;
import java.util.ArrayList;
import java.util.List;

/**
 * Decodes an {@link Rpc}. Entries beyond the limits are skipped and counted. The rest of the RPC is still used, so that
 * excess control data does not cause the loss of the messages that accompany it.
 */
final class RpcReader {
    /**
     * The field number of the test extension in both ControlExtensions and RPC (gossipsub/extensions/extensions.proto).
     */
    static final int TEST_EXTENSION = 6492434;

    private final GossipConfig.Limits limits;
    // Most RPCs contain only one kind of entry, so the lists are allocated on demand.
    private List<Rpc.Subscription> subscriptions = List.of();
    private List<GossipMessage> messages = List.of();
    private List<Rpc.IHave> ihaves = List.of();
    private List<Bytes> iwantIds = List.of();
    private List<Bytes> idontwantIds = List.of();
    private List<String> grafts = List.of();
    private List<Rpc.Prune> prunes = List.of();
    private int ihaveIds;
    private boolean testExtension;
    private int dropped;

    private RpcReader(GossipConfig.Limits limits) {
        this.limits = limits;
    }

    /**
     * Decodes an RPC.
     *
     * @throws IllegalArgumentException if the bytes are not a valid RPC
     */
    static Rpc read(Bytes encoded, GossipConfig.Limits limits) {
        return new RpcReader(limits).rpc(ProtoReader.of(encoded), encoded.length());
    }

    private Rpc rpc(ProtoReader in, int bytes) {
        while (in.next()) {
            switch (in.field()) {
                case 1 -> subscription(in.message());
                case 2 -> {
                    if (hasRoom(messages.size(), limits.entriesMax())) {
                        messages = with(messages, GossipMessages.decode(in.bytes(bytes)));
                    }
                }
                case 3 -> control(in.message());
                default -> in.skip();
            }
        }
        return new Rpc(subscriptions, messages, ihaves, iwantIds, idontwantIds, grafts, prunes, testExtension, dropped);
    }

    private static <T> List<T> with(List<T> list, T one) {
        List<T> longer = list.isEmpty() ? new ArrayList<>(2) : list;
        longer.add(one);
        return longer;
    }

    private boolean hasRoom(int taken, int max) {
        if (taken < max) {
            return true;
        }
        dropped++;
        return false;
    }

    /**
     * Reads a topic name. An oversized name is counted as dropped and yields the empty string, which matches no topic.
     */
    private String topic(ProtoReader in) {
        Bytes name = in.bytes(Integer.MAX_VALUE);
        if (name.length() > limits.topicBytesMax()) {
            dropped++;
            return "";
        }
        return name.text();
    }

    private void subscription(ProtoReader in) {
        String topic = "";
        boolean joins = false;
        while (in.next()) {
            switch (in.field()) {
                case 1 -> joins = in.bool();
                case 2 -> topic = topic(in);
                default -> in.skip();
            }
        }
        if (!topic.isEmpty() && hasRoom(subscriptions.size(), limits.entriesMax())) {
            subscriptions = with(subscriptions, new Rpc.Subscription(topic, joins));
        }
    }

    private void control(ProtoReader in) {
        while (in.next()) {
            switch (in.field()) {
                case 1 -> ihave(in.message());
                case 2 -> iwantIds = ids(in.message(), iwantIds, limits.idsMax());
                case 3 -> graft(in.message());
                case 4 -> prune(in.message());
                case 5 -> idontwantIds = ids(in.message(), idontwantIds, limits.idontwantMax());
                case 6 -> extensions(in.message());
                default -> in.skip();
            }
        }
    }

    private void ihave(ProtoReader in) {
        String topic = "";
        List<Bytes> ids = new ArrayList<>();
        while (in.next()) {
            switch (in.field()) {
                case 1 -> topic = topic(in);
                case 2 -> {
                    if (hasRoom(ihaveIds, limits.idsMax())) {
                        ihaveIds++;
                        id(in, ids);
                    }
                }
                default -> in.skip();
            }
        }
        if (!topic.isEmpty() && hasRoom(ihaves.size(), limits.entriesMax())) {
            ihaves = with(ihaves, new Rpc.IHave(topic, ids));
        }
    }

    private List<Bytes> ids(ProtoReader in, List<Bytes> before, int max) {
        List<Bytes> to = before.isEmpty() ? new ArrayList<>() : before;
        while (in.next()) {
            if (in.field() == 1 && hasRoom(to.size(), max)) {
                id(in, to);
            }
        }
        return to;
    }

    private void id(ProtoReader in, List<Bytes> to) {
        Bytes id = in.bytes(Integer.MAX_VALUE);
        if (id.length() > limits.idBytesMax()) {
            dropped++;
        } else {
            to.add(id);
        }
    }

    private void graft(ProtoReader in) {
        while (in.next()) {
            if (in.field() == 1 && hasRoom(grafts.size(), limits.entriesMax())) {
                grafts = with(grafts, topic(in));
            }
        }
    }

    private void prune(ProtoReader in) {
        String topic = "";
        long backOff = 0;
        List<Rpc.PeerInfo> peers = new ArrayList<>(0);
        while (in.next()) {
            switch (in.field()) {
                case 1 -> topic = topic(in);
                case 2 -> peerInfo(in.message(), peers);
                case 3 -> backOff = in.varint();
                default -> in.skip();
            }
        }
        if (!topic.isEmpty() && hasRoom(prunes.size(), limits.entriesMax())) {
            prunes = with(prunes, new Rpc.Prune(topic, peers, backOff));
        }
    }

    private void peerInfo(ProtoReader in, List<Rpc.PeerInfo> peers) {
        if (!hasRoom(peers.size(), limits.prunePeersMax())) {
            return;
        }
        Bytes peer = Bytes.EMPTY;
        Bytes record = Bytes.EMPTY;
        while (in.next()) {
            switch (in.field()) {
                case 1 -> peer = in.bytes(limits.idBytesMax());
                case 2 -> record = in.bytes(limits.recordBytesMax());
                default -> in.skip();
            }
        }
        peers.add(new Rpc.PeerInfo(peer, record));
    }

    private void extensions(ProtoReader in) {
        while (in.next()) {
            if (in.field() == TEST_EXTENSION) {
                testExtension = in.bool();
            }
        }
    }
}
