package dev.starling.internal.torrent.tracker;

import static dev.starling.internal.core.util.Nanos.MINUTE;

import dev.starling.core.Bytes;
import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.torrent.metainfo.PackedPeers;
import java.nio.ByteBuffer;

/**
 * A UDP tracker server (BEP 15). Connection ids are stateless MACs, and a response to an unvalidated address is no
 * longer than the request.
 */
public final class UdpTrackerServer implements Machine<DatagramInput<Void>, DatagramOutput<Void>> {
    private static final int HEADER_BYTES = 16;
    private static final int ANNOUNCE_BYTES = 98;
    private static final int SCRAPE = 2;
    private static final int WANTED_MAX = 200;
    private static final int HASH_BYTES = 20;
    private static final int COUNTS_BYTES = 12;
    /** The scrape limit of BEP 15. */
    private static final int SWARMS_MAX = 74;

    /** Handles announces. The HTTP server shares it. */
    public interface AnnounceHandler {
        Announce.Response announce(Announce asked, Endpoint from);
    }

    private final AnnounceHandler handler;
    private final byte[] secret;

    /**
     * Creates the server.
     *
     * @param secret the key for connection ids
     */
    public UdpTrackerServer(AnnounceHandler handler, Bytes secret) {
        this.handler = handler;
        this.secret = secret.toArray();
    }

    @Override
    public void handle(DatagramInput<Void> input, Env<? super DatagramOutput<Void>> env) {
        if (input instanceof DatagramInput.Received<Void> in && in.data().length >= HEADER_BYTES) {
            ByteBuffer data = ByteBuffer.wrap(in.data());
            long connection = data.getLong();
            int action = data.getInt();
            int number = data.getInt();
            long minute = env.nowNs() / MINUTE;
            if (action == UdpTrackerMachine.CONNECT && connection == UdpTrackerMachine.PROTOCOL) {
                byte[] answer = ByteBuffer.allocate(HEADER_BYTES)
                        .putInt(action)
                        .putInt(number)
                        .putLong(connectionId(in.from(), minute))
                        .array();
                env.out(new DatagramOutput.Send<>(in.socket(), in.from(), answer));
            } else if (isValidConnectionId(connection, in.from(), minute)) {
                env.out(new DatagramOutput.Send<>(in.socket(), in.from(), respond(in.from(), action, number, data)));
            }
        }
    }

    /** Validates a connection id, which stays valid for at least two minutes. */
    private boolean isValidConnectionId(long connection, Endpoint from, long minute) {
        return connection == connectionId(from, minute)
                || connection == connectionId(from, minute - 1)
                || connection == connectionId(from, minute - 2);
    }

    private long connectionId(Endpoint from, long minute) {
        byte[] hash = Hashes.hmacSha256(
                secret,
                from.ip().toArray(),
                ByteBuffer.allocate(12).putInt(from.port()).putLong(minute).array());
        return ByteBuffer.wrap(hash).getLong();
    }

    private static byte[] refusal(int number, String text) {
        byte[] reason = Bytes.utf8(text).backingArray();
        return ByteBuffer.allocate(8 + reason.length)
                .putInt(UdpTrackerMachine.ERROR)
                .putInt(number)
                .put(reason)
                .array();
    }

    /** Responds to a scrape (BEP 48). The counts come from a "stopped" announce, which adds no peer. */
    private byte[] counts(Endpoint from, int number, ByteBuffer data) {
        int swarms = Math.min(data.remaining() / HASH_BYTES, SWARMS_MAX);
        ByteBuffer answer =
                ByteBuffer.allocate(8 + COUNTS_BYTES * swarms).putInt(SCRAPE).putInt(number);
        Bytes noPeerId = Bytes.wrap(new byte[HASH_BYTES]);
        for (int i = 0; i < swarms; i++) {
            byte[] infoHash = new byte[HASH_BYTES];
            data.get(infoHash);
            Announce.Response response = handler.announce(
                    new Announce(Bytes.wrap(infoHash), noPeerId, 0, 0, 0, 0, Announce.Event.STOPPED, 0), from);
            // Completed downloads are not counted.
            answer.putInt(response.seeds()).putInt(0).putInt(response.leeches());
        }
        return answer.array();
    }

    private byte[] respond(Endpoint from, int action, int number, ByteBuffer data) {
        if (action == SCRAPE) {
            return counts(from, number, data);
        }
        if (action != UdpTrackerMachine.ANNOUNCE || data.limit() < ANNOUNCE_BYTES) {
            return refusal(number, "unknown action");
        }
        byte[] infoHash = new byte[HASH_BYTES];
        byte[] peerId = new byte[HASH_BYTES];
        data.get(infoHash).get(peerId);
        long received = data.getLong();
        long left = data.getLong();
        long sent = data.getLong();
        int event = Math.clamp(data.getInt(), 0, Announce.Event.values().length - 1);
        data.getInt();
        data.getInt();
        int wanted = data.getInt();
        int port = data.getShort() & 0xffff;
        if (port == 0) {
            return refusal(number, "port must be 1 to 65535");
        }
        Announce.Response response = handler.announce(
                new Announce(
                        Bytes.wrap(infoHash),
                        Bytes.wrap(peerId),
                        port,
                        sent,
                        received,
                        left,
                        Announce.Event.values()[event],
                        wanted < 0 ? 50 : Math.min(wanted, WANTED_MAX)),
                from);
        byte[] peers = PackedPeers.pack(response.peers(), from.ip().v4()).backingArray();
        return ByteBuffer.allocate(20 + peers.length)
                .putInt(action)
                .putInt(number)
                .putInt(response.intervalSeconds())
                .putInt(response.leeches())
                .putInt(response.seeds())
                .put(peers)
                .array();
    }
}
