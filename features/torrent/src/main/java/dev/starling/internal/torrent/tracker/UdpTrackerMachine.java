package dev.starling.internal.torrent.tracker;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Bytes;
import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.internal.core.collections.ExpiringMap;
import dev.starling.internal.torrent.metainfo.PackedPeers;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A UDP tracker client (BEP 15). It obtains a connection id, which validates its address, and then announces. */
public final class UdpTrackerMachine
        implements Machine<DatagramInput<UdpTrackerMachine.Request>, DatagramOutput<UdpTrackerMachine.Result>> {

    static final long PROTOCOL = 0x41727101980L;
    static final int CONNECT = 0;
    static final int ANNOUNCE = 1;
    static final int ERROR = 3;

    /** The first timeout, which doubles with each try. BEP 15 retries for an hour, but there may be other trackers. */
    private static final long TIMEOUT_NS = 15 * SECOND;

    private static final int TRIES = 3;
    private static final long CONNECTED_NS = 60 * SECOND;
    private static final int CONNECTED_MAX = 1_000;
    private static final int PEERS_MAX = 1_000;
    private static final int HEAD_BYTES = 20;
    private static final int DATAGRAM_BYTES_MAX = 1_400;
    private static final byte URL_DATA = 2;
    private static final int PORTION_BYTES = 255;
    private static final int PATH_BYTES_MAX = 4 * PORTION_BYTES;
    /** The interval for a leecher that has found no other peer. */
    private static final int SOON_SECONDS = 300;

    /**
     * An announce to send.
     *
     * @param token returned with the result
     * @param path the path and query of the tracker's URL, by which some trackers identify users (BEP 41)
     */
    public record Request(long token, Endpoint tracker, Announce announce, String path) {
        /** Creates a request without a path. */
        public Request(long token, Endpoint tracker, Announce announce) {
            this(token, tracker, announce, "");
        }
    }

    /** The result of a request. */
    public sealed interface Result {
        record Answered(long token, Announce.Response answer) implements Result {}

        record Failed(long token, String reason, boolean refused) implements Result {}
    }

    private static final class PendingRequest {
        final Request request;
        int tries;
        boolean connecting;
        long untilNs;

        PendingRequest(Request request) {
            this.request = request;
        }
    }

    private final int key;
    /** The pending requests by transaction id. */
    private final Map<Integer, PendingRequest> pending = new HashMap<>();

    private final ExpiringMap<Endpoint, Long> connected = new ExpiringMap<>(CONNECTED_MAX);

    /**
     * Creates the client.
     *
     * @param key identifies the client to a tracker when its address changes
     */
    public UdpTrackerMachine(int key) {
        this.key = key;
    }

    @Override
    public long deadlineNs() {
        return pending.values().stream().mapToLong(one -> one.untilNs).min().orElse(Env.NEVER);
    }

    @Override
    public void handle(DatagramInput<Request> input, Env<? super DatagramOutput<Result>> env) {
        switch (input) {
            case DatagramInput.Command<Request> in -> send(new PendingRequest(in.command()), env);
            case DatagramInput.Received<Request> in -> received(in.from(), in.data(), env);
            case DatagramInput.Tick<Request> in -> {
                for (Map.Entry<Integer, PendingRequest> one : List.copyOf(pending.entrySet())) {
                    if (one.getValue().untilNs <= env.nowNs()) {
                        pending.remove(one.getKey());
                        // The tracker may have restarted and forgotten the connection id.
                        connected.remove(one.getValue().request.tracker(), env.nowNs());
                        retry(one.getValue(), env);
                    }
                }
            }
            case DatagramInput.SocketOpened<Request> in -> {}
            case DatagramInput.SocketFailed<Request> in -> {}
        }
    }

    private void retry(PendingRequest one, Env<? super DatagramOutput<Result>> env) {
        if (one.tries < TRIES) {
            send(one, env);
        } else {
            emit(new Result.Failed(one.request.token(), "no answer", /* refused= */ false), env);
        }
    }

    private static void emit(Result result, Env<? super DatagramOutput<Result>> env) {
        env.out(new DatagramOutput.Notify<>(result));
    }

    private void send(PendingRequest one, Env<? super DatagramOutput<Result>> env) {
        Long connection = connected.get(one.request.tracker(), env.nowNs());
        one.connecting = connection == null;
        one.untilNs = env.nowNs() + (TIMEOUT_NS << one.tries);
        one.tries++;
        int number = env.random().nextInt();
        pending.put(number, one);
        ByteBuffer data = ByteBuffer.allocate(DATAGRAM_BYTES_MAX);
        if (connection == null) {
            data.putLong(PROTOCOL).putInt(CONNECT).putInt(number);
        } else {
            Announce announce = one.request.announce();
            data.putLong(connection)
                    .putInt(ANNOUNCE)
                    .putInt(number)
                    .put(announce.infoHash().backingArray())
                    .put(announce.peerId().backingArray())
                    .putLong(announce.received())
                    .putLong(announce.left())
                    .putLong(announce.sent())
                    .putInt(announce.event().ordinal())
                    .putInt(0)
                    .putInt(key)
                    .putInt(announce.wanted())
                    .putShort((short) announce.port());
            putPath(one.request.path(), data);
        }
        env.out(new DatagramOutput.Send<>(
                0,
                one.request.tracker(),
                Bytes.of(data.array(), 0, data.position()).toArray()));
    }

    /** Appends the path as URLData options of at most 255 bytes each. */
    private static void putPath(String path, ByteBuffer to) {
        byte[] all = path.getBytes(StandardCharsets.UTF_8);
        for (int at = 0; at < Math.min(all.length, PATH_BYTES_MAX); at += PORTION_BYTES) {
            int count = Math.min(PORTION_BYTES, all.length - at);
            to.put(URL_DATA).put((byte) count).put(all, at, count);
        }
    }

    private void received(Endpoint from, byte[] datagram, Env<? super DatagramOutput<Result>> env) {
        ByteBuffer data = ByteBuffer.wrap(datagram);
        if (data.remaining() < 8) {
            return;
        }
        int action = data.getInt();
        int number = data.getInt();
        PendingRequest one = pending.get(number);
        if (one == null || !one.request.tracker().equals(from)) {
            return;
        }
        if (action == CONNECT && one.connecting && data.remaining() >= Long.BYTES) {
            pending.remove(number);
            connected.put(from, data.getLong(), env.nowNs() + CONNECTED_NS);
            one.tries--;
            send(one, env);
        } else if (action == ANNOUNCE && !one.connecting && data.remaining() >= HEAD_BYTES - 8) {
            pending.remove(number);
            int again = data.getInt();
            int leeches = data.getInt();
            int seeds = data.getInt();
            Bytes packed = Bytes.of(datagram, data.position(), data.remaining());
            List<Endpoint> peers =
                    new ArrayList<>(PackedPeers.unpack(packed, from.ip().v4(), PEERS_MAX));
            Announce.Response answer = new Announce.Response(again, seeds, leeches, peers);
            // Some trackers list the requesting peer itself.
            boolean soon = peers.size() <= 1 && one.request.announce().left() > 0;
            emit(
                    new Result.Answered(
                            one.request.token(),
                            soon
                                    ? new Announce.Response(Math.min(again, SOON_SECONDS), seeds, leeches, peers)
                                    : answer),
                    env);
        } else if (action == ERROR) {
            pending.remove(number);
            connected.remove(from, env.nowNs());
            String reason =
                    Bytes.of(datagram, data.position(), data.remaining()).text();
            emit(new Result.Failed(one.request.token(), "it refuses: " + reason, /* refused= */ true), env);
        }
    }
}
