package dev.starling.gossipsub;

import dev.starling.core.Bytes;
import dev.starling.encoding.ProtoReader;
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
    private List<Rpc.Subscribing> subscriptions = List.of();
    private List<GossipMessage> messages = List.of();
    private List<Rpc.Having> having = List.of();
    private List<Bytes> asked = List.of();
    private List<Bytes> unwanted = List.of();
    private List<String> grafts = List.of();
    private List<Rpc.Pruning> prunes = List.of();
    private int havingIds;
    private boolean testExtension;
    private int leftOut;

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
                    if (room(messages.size(), limits.entriesMax())) {
                        messages = with(messages, GossipMessage.decode(in.bytes(bytes)));
                    }
                }
                case 3 -> control(in.message());
                default -> in.skip();
            }
        }
        return new Rpc(subscriptions, messages, having, asked, unwanted, grafts, prunes, testExtension, leftOut);
    }

    private static <T> List<T> with(List<T> list, T one) {
        List<T> longer = list.isEmpty() ? new ArrayList<>(2) : list;
        longer.add(one);
        return longer;
    }

    private boolean room(int taken, int most) {
        if (taken < most) {
            return true;
        }
        leftOut++;
        return false;
    }

    /**
     * Reads a topic name. An oversized name is counted as dropped and yields the empty string, which matches no topic.
     */
    private String topic(ProtoReader in) {
        Bytes name = in.bytes(Integer.MAX_VALUE);
        if (name.length() > limits.topicBytesMax()) {
            leftOut++;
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
        if (!topic.isEmpty() && room(subscriptions.size(), limits.entriesMax())) {
            subscriptions = with(subscriptions, new Rpc.Subscribing(topic, joins));
        }
    }

    private void control(ProtoReader in) {
        while (in.next()) {
            switch (in.field()) {
                case 1 -> having(in.message());
                case 2 -> asked = ids(in.message(), asked, limits.idsMax());
                case 3 -> graft(in.message());
                case 4 -> prune(in.message());
                case 5 -> unwanted = ids(in.message(), unwanted, limits.unwantedMax());
                case 6 -> extensions(in.message());
                default -> in.skip();
            }
        }
    }

    private void having(ProtoReader in) {
        String topic = "";
        List<Bytes> ids = new ArrayList<>();
        while (in.next()) {
            switch (in.field()) {
                case 1 -> topic = topic(in);
                case 2 -> {
                    if (room(havingIds, limits.idsMax())) {
                        havingIds++;
                        id(in, ids);
                    }
                }
                default -> in.skip();
            }
        }
        if (!topic.isEmpty() && room(having.size(), limits.entriesMax())) {
            having = with(having, new Rpc.Having(topic, ids));
        }
    }

    private List<Bytes> ids(ProtoReader in, List<Bytes> before, int most) {
        List<Bytes> to = before.isEmpty() ? new ArrayList<>() : before;
        while (in.next()) {
            if (in.field() == 1 && room(to.size(), most)) {
                id(in, to);
            }
        }
        return to;
    }

    private void id(ProtoReader in, List<Bytes> to) {
        Bytes id = in.bytes(Integer.MAX_VALUE);
        if (id.length() > limits.idBytesMax()) {
            leftOut++;
        } else {
            to.add(id);
        }
    }

    private void graft(ProtoReader in) {
        while (in.next()) {
            if (in.field() == 1 && room(grafts.size(), limits.entriesMax())) {
                grafts = with(grafts, topic(in));
            }
        }
    }

    private void prune(ProtoReader in) {
        String topic = "";
        long backOff = 0;
        List<Rpc.Exchanged> peers = new ArrayList<>(0);
        while (in.next()) {
            switch (in.field()) {
                case 1 -> topic = topic(in);
                case 2 -> exchanged(in.message(), peers);
                case 3 -> backOff = in.number();
                default -> in.skip();
            }
        }
        if (!topic.isEmpty() && room(prunes.size(), limits.entriesMax())) {
            prunes = with(prunes, new Rpc.Pruning(topic, peers, backOff));
        }
    }

    private void exchanged(ProtoReader in, List<Rpc.Exchanged> peers) {
        if (!room(peers.size(), limits.exchangedMax())) {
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
        peers.add(new Rpc.Exchanged(peer, record));
    }

    private void extensions(ProtoReader in) {
        while (in.next()) {
            if (in.field() == TEST_EXTENSION) {
                testExtension = in.bool();
            }
        }
    }
}
