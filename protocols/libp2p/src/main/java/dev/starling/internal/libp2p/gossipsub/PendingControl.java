package dev.starling.internal.libp2p.gossipsub;

import dev.starling.core.Bytes;
import dev.starling.internal.core.encoding.ProtoWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * The subscriptions and control messages that are waiting to be sent to one peer. They are collected while an input is
 * handled, and then encoded in as few frames as the size limit permits.
 */
public final class PendingControl {
    private static final int RPC_SUBSCRIPTION = 1;
    private static final int RPC_CONTROL = 3;
    private static final int IHAVE = 1;
    private static final int IWANT = 2;
    private static final int GRAFT = 3;
    private static final int PRUNE = 4;
    private static final int IDONTWANT = 5;
    private static final int EXTENSIONS = 6;

    /** A field of the RPC itself or of its ControlMessage. */
    private record Entry(int rpcField, int field, byte[] content) {}

    /** The entries that keep both peers' states consistent. They are never dropped, even for a slow peer. */
    private final List<Entry> essential = new ArrayList<>(0);

    private final List<Entry> gossip = new ArrayList<>(0);

    boolean isEmpty() {
        return essential.isEmpty() && gossip.isEmpty();
    }

    public void subscription(String topic, boolean joins) {
        essential.add(new Entry(
                RPC_SUBSCRIPTION,
                0,
                new ProtoWriter().bool(1, joins).text(2, topic).toArray()));
    }

    public void graft(String topic) {
        essential.add(control(GRAFT, new ProtoWriter().text(1, topic)));
    }

    /**
     * Queues a PRUNE.
     *
     * @param backOffSeconds the backoff, or 0 for a peer whose protocol version does not support backoffs
     */
    public void prune(String topic, List<Rpc.PeerInfo> peers, long backOffSeconds) {
        ProtoWriter out = new ProtoWriter().text(1, topic);
        for (Rpc.PeerInfo peer : peers) {
            ProtoWriter one = new ProtoWriter().bytes(1, peer.peer());
            if (!peer.record().isEmpty()) {
                one.bytes(2, peer.record());
            }
            out.message(2, one);
        }
        if (backOffSeconds > 0) {
            out.varint(3, backOffSeconds);
        }
        essential.add(control(PRUNE, out));
    }

    void testExtension() {
        essential.addFirst(control(EXTENSIONS, new ProtoWriter().bool(RpcReader.TEST_EXTENSION, true)));
    }

    public void ihave(String topic, List<Bytes> ids, int bytesMax) {
        split(ids, bytesMax, part -> {
            ProtoWriter out = new ProtoWriter().text(1, topic);
            part.forEach(id -> out.bytes(2, id));
            gossip.add(control(IHAVE, out));
        });
    }

    public void iwant(List<Bytes> ids, int bytesMax) {
        split(ids, bytesMax, part -> gossip.add(control(IWANT, ids(part))));
    }

    private static ProtoWriter ids(List<Bytes> ids) {
        ProtoWriter out = new ProtoWriter();
        ids.forEach(id -> out.bytes(1, id));
        return out;
    }

    /**
     * Returns an IDONTWANT as a separate frame, because it is useful only if it arrives before the peer sends the
     * message.
     */
    static Bytes idontwant(Bytes id) {
        return frame(List.of(control(IDONTWANT, ids(List.of(id)))));
    }

    /** Returns the frame of the test extension, whose message is empty. */
    static Bytes testMessage() {
        return Frames.framed(
                new ProtoWriter().bytes(RpcReader.TEST_EXTENSION, Bytes.EMPTY).toBytes());
    }

    private static Entry control(int field, ProtoWriter content) {
        return new Entry(RPC_CONTROL, field, content.toArray());
    }

    private interface BatchConsumer {
        void take(List<Bytes> ids);
    }

    private static void split(List<Bytes> ids, int bytesMax, BatchConsumer part) {
        int from = 0;
        int bytes = 0;
        for (int i = 0; i < ids.size(); i++) {
            int next = ids.get(i).length() + 4;
            if (bytes + next > bytesMax && i > from) {
                part.take(ids.subList(from, i));
                from = i;
                bytes = 0;
            }
            bytes += next;
        }
        if (from < ids.size()) {
            part.take(ids.subList(from, ids.size()));
        }
    }

    /**
     * Removes the entries that must not be dropped, and returns them in frames of about {@code bytesMax} bytes. A
     * larger entry gets its own frame.
     */
    public List<Bytes> takeEssential(int bytesMax) {
        return take(essential, bytesMax);
    }

    /** Removes the gossip entries, and returns them in frames like {@link #takeEssential}. */
    public List<Bytes> takeGossip(int bytesMax) {
        return take(gossip, bytesMax);
    }

    private static List<Bytes> take(List<Entry> entries, int bytesMax) {
        if (entries.isEmpty()) {
            return List.of();
        }
        List<Bytes> frames = new ArrayList<>(1);
        int from = 0;
        int bytes = 0;
        for (int i = 0; i < entries.size(); i++) {
            int next = entries.get(i).content.length + 8;
            if (bytes + next > bytesMax && i > from) {
                frames.add(frame(entries.subList(from, i)));
                from = i;
                bytes = 0;
            }
            bytes += next;
        }
        frames.add(frame(entries.subList(from, entries.size())));
        entries.clear();
        return frames;
    }

    private static Bytes frame(List<Entry> entries) {
        ProtoWriter out = new ProtoWriter();
        ProtoWriter control = new ProtoWriter();
        for (Entry entry : entries) {
            if (entry.rpcField == RPC_CONTROL) {
                control.bytes(entry.field, entry.content);
            } else {
                out.bytes(entry.rpcField, entry.content);
            }
        }
        if (control.length() > 0) {
            out.message(RPC_CONTROL, control);
        }
        return Frames.framed(out.toBytes());
    }
}
