package dev.starling.internal.host.bootstrap;

import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.identity.PublicKey;
import dev.starling.internal.core.collections.RateTable;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.internal.core.encoding.ProtoWriter;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerStore;
import dev.starling.peer.Pending;
import dev.starling.peer.ProtocolStore;
import dev.starling.peer.Stream;
import dev.starling.peer.Subscription;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;

/**
 * A seed's store of notices for peers that are offline. Each author has one notice, which only the author can replace, and which only the
 * readers that it names can fetch. The seed does not interpret it. A notice does not expire. The format is in {@code docs/protocol/fleet.md}.
 * This class is thread-safe.
 */
public final class NoticeBoard {
    public static final String PROTOCOL = "/starling/notices/1.0.0";

    private static final int NOTICE_BYTES_MAX = 256 << 10;
    private static final int TOTAL_BYTES_MAX = 4 << 20;
    /** What a notice counts beside its content and its readers, which bounds the number of notices. */
    private static final int OVERHEAD_BYTES = 256;

    private static final int PEERS_MAX = 128;
    private static final int RETURNED_MAX = 8;
    private static final int TAG_BYTES = 16;
    private static final int KEY_BYTES = 32;
    private static final int SIGNATURE_BYTES = 64;
    private static final int IP_BYTES_MAX = 16;
    private static final int REQUEST_BYTES_MAX = NOTICE_BYTES_MAX + (8 << 10);
    private static final int POST_BURST = 32;
    private static final int NETWORKS_MAX = 4096;
    private static final byte STORED = 1;
    private static final byte IN_MEMORY = 2;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final String DOMAIN = "starling-notices:";

    /** @param network the network from which it was posted */
    private record Notice(Bytes author, IpAddress network, List<Bytes> readers, Bytes content) {
        long bytes() {
            return OVERHEAD_BYTES + (long) readers.size() * TAG_BYTES + content.length();
        }
    }

    private final ProtocolHost host;
    /** Two copies, because a damaged one would let a removed machine in until the fleet's key holder posts its notice again. */
    private final List<ProtocolStore> copies;
    /** The store of the copies. One that the host gets later does not have them. */
    private final Optional<PeerStore> store;
    /** By the tag of the author, the oldest first. */
    private final SequencedMap<Bytes, Notice> notices = new LinkedHashMap<>();

    private final RateTable<IpAddress> posts = RateTable.perSecond(1, POST_BURST, NETWORKS_MAX);

    private NoticeBoard(ProtocolHost host) {
        this.host = host;
        store = host.store();
        copies = List.of(host.protocolStore("notices"), host.protocolStore("notices-copy"));
        Bytes stored = copies.stream()
                .map(ProtocolStore::readBlob)
                .filter(blob -> !blob.isEmpty())
                .findFirst()
                .orElse(Bytes.EMPTY);
        copies.stream().filter(copy -> !copy.readBlob().equals(stored)).forEach(copy -> copy.writeBlob(stored));
        try {
            for (ProtoReader in = ProtoReader.of(stored); in.next(); ) {
                Notice notice = decode(in.message());
                notices.put(notice.author(), notice);
            }
        } catch (IllegalArgumentException e) {
            // The authors post their notices again whenever they connect.
            System.getLogger("dev.starling.seed")
                    .log(System.Logger.Level.WARNING, "some stored notices are damaged: " + e.getMessage());
        }
    }

    /** Serves the board on a seed, and stores it in the seed's state folder if there is one. */
    public static Subscription serve(Peer peer) {
        return peer.handle(PROTOCOL, new NoticeBoard(ProtocolHost.of(peer))::respond);
    }

    /**
     * Replaces an author's notice, and blocks until the seed has stored it.
     *
     * @param caller the identity of the connection, which may be a temporary one of the author
     * @return false if the seed has no state folder, and holds the notice only until it restarts
     * @throws PeerException if the seed refuses it, or the connection fails
     */
    public static boolean post(
            Connection seed, PeerId caller, Identity author, Collection<PeerId> readers, Bytes content) {
        byte[] response = call(seed, caller, author, readers, content);
        if (response.length != 1 || (response[0] != STORED && response[0] != IN_MEMORY)) {
            throw new PeerException(PeerException.Code.BUSY, "the seed has not stored the notice");
        }
        return response[0] == STORED;
    }

    /**
     * Returns a few of the notices for a reader, those of the given authors first. Their contents are untrusted.
     *
     * @throws PeerException if the connection fails or the response is malformed
     */
    public static List<Bytes> fetch(Connection seed, PeerId caller, Identity reader, Collection<PeerId> authors) {
        List<Bytes> contents = new ArrayList<>();
        try {
            for (ProtoReader in = ProtoReader.of(call(seed, caller, reader, authors, Bytes.EMPTY));
                    contents.size() < RETURNED_MAX && in.next(); ) {
                contents.add(in.bytes(NOTICE_BYTES_MAX));
            }
        } catch (IllegalArgumentException e) {
            throw new PeerException(PeerException.Code.PROTOCOL, "the seed sent malformed notices", e);
        }
        return contents;
    }

    private static byte[] call(
            Connection seed, PeerId caller, Identity principal, Collection<PeerId> others, Bytes content) {
        ProtoWriter request = new ProtoWriter()
                .bytes(1, principal.publicKey())
                .bytes(2, Bytes.wrap(principal.sign(statement(seed.remote(), caller))));
        others.forEach(other -> request.bytes(3, tag(other)));
        request.bytes(4, content);
        try (Stream stream = seed.open(TIMEOUT, PROTOCOL)) {
            stream.timeout(TIMEOUT);
            stream.write(request.toArray());
            stream.closeWrite();
            return stream.readAll(RETURNED_MAX * REQUEST_BYTES_MAX);
        }
    }

    private static byte[] statement(PeerId seed, PeerId caller) {
        return Bytes.concat(Bytes.utf8(DOMAIN), seed.bytes(), caller.bytes()).toArray();
    }

    private static Bytes tag(PeerId peer) {
        return Bytes.wrap(
                        Hashes.sha256(Bytes.utf8(DOMAIN).toArray(), peer.bytes().toArray()))
                .slice(0, TAG_BYTES);
    }

    private void respond(Stream stream) {
        stream.timeout(TIMEOUT);
        Notice request;
        try {
            request = authenticate(ProtoReader.of(stream.readAll(REQUEST_BYTES_MAX)), stream.connection());
        } catch (IllegalArgumentException invalid) {
            stream.reset();
            return;
        }
        if (request.content().isEmpty()) {
            stream.write(select(request.author(), request.readers()));
        } else if (put(request) && awaitDurable()) {
            stream.write(new byte[] {store.isPresent() ? STORED : IN_MEMORY});
        }
    }

    private Notice authenticate(ProtoReader in, Connection connection) {
        Bytes key = Bytes.EMPTY;
        Bytes signature = Bytes.EMPTY;
        List<Bytes> others = new ArrayList<>();
        Bytes content = Bytes.EMPTY;
        while (in.next()) {
            switch (in.field()) {
                case 1 -> key = in.bytes(KEY_BYTES);
                case 2 -> signature = in.bytes(SIGNATURE_BYTES);
                case 3 -> others.add(in.bytes(TAG_BYTES));
                case 4 -> content = in.bytes(NOTICE_BYTES_MAX);
                default -> in.skip();
            }
        }
        PublicKey principal = PublicKey.ed25519(key);
        if (others.size() > PEERS_MAX
                || !principal.verify(statement(host.identity().peerId(), connection.remote()), signature.toArray())) {
            throw new IllegalArgumentException("the request is not signed by its principal, or names too many peers");
        }
        IpAddress network = connection
                .remoteAddress()
                .endpoint()
                .map(at -> at.ip().prefix())
                .orElse(IpAddress.ANY);
        return new Notice(tag(principal.peerId()), network, List.copyOf(others), content);
    }

    private synchronized byte[] select(Bytes reader, List<Bytes> authors) {
        ProtoWriter out = new ProtoWriter();
        notices.sequencedValues().reversed().stream()
                .filter(notice -> notice.readers().contains(reader))
                .sorted(Comparator.comparing(notice -> !authors.contains(notice.author())))
                .limit(RETURNED_MAX)
                .forEach(notice -> out.bytes(1, notice.content()));
        return out.toArray();
    }

    /** Returns whether the board holds the notice afterwards. */
    private synchronized boolean put(Notice notice) {
        Notice before = notices.get(notice.author());
        if (before != null
                && before.content().equals(notice.content())
                && before.readers().equals(notice.readers())) {
            return true;
        }
        posts.expire(host.eventLoop().nowNs());
        if (!posts.take(notice.network(), 1, host.eventLoop().nowNs())) {
            return false;
        }
        SequencedMap<Bytes, Notice> next = new LinkedHashMap<>(notices);
        next.putLast(notice.author(), notice);
        shrink(next);
        if (!next.containsKey(notice.author())) {
            return false;
        }
        notices.clear();
        notices.putAll(next);
        ProtoWriter all = new ProtoWriter();
        notices.values().forEach(one -> all.message(1, encode(one)));
        Bytes board = all.toBytes();
        copies.forEach(copy -> copy.writeBlob(board));
        return true;
    }

    /** The network that holds the most loses its newest notice, so a flood displaces neither other networks nor what came before it. */
    private static void shrink(SequencedMap<Bytes, Notice> board) {
        Map<IpAddress, Long> held = new TreeMap<>();
        board.values().forEach(one -> held.merge(one.network(), one.bytes(), Long::sum));
        for (long total = held.values().stream().mapToLong(Long::longValue).sum(); total > TOTAL_BYTES_MAX; ) {
            IpAddress largest = Collections.max(held.entrySet(), Map.Entry.comparingByValue())
                    .getKey();
            Notice newest = board.sequencedValues().reversed().stream()
                    .filter(one -> one.network().equals(largest))
                    .findFirst()
                    .orElseThrow();
            board.remove(newest.author());
            held.merge(largest, -newest.bytes(), Long::sum);
            total -= newest.bytes();
        }
    }

    private boolean awaitDurable() {
        Pending<Boolean> durable = host.pending();
        store.ifPresentOrElse(state -> state.whenDurable(durable::complete), () -> durable.complete(true));
        return durable.await(TIMEOUT).orElse(false);
    }

    private static ProtoWriter encode(Notice notice) {
        ProtoWriter out = new ProtoWriter()
                .bytes(1, notice.author())
                .bytes(2, Bytes.wrap(notice.network().toArray()));
        notice.readers().forEach(reader -> out.bytes(3, reader));
        return out.bytes(4, notice.content());
    }

    private static Notice decode(ProtoReader in) {
        Bytes author = Bytes.EMPTY;
        IpAddress network = IpAddress.ANY;
        List<Bytes> readers = new ArrayList<>();
        Bytes content = Bytes.EMPTY;
        while (in.next()) {
            switch (in.field()) {
                case 1 -> author = in.bytes(TAG_BYTES);
                case 2 -> network = IpAddress.of(in.bytes(IP_BYTES_MAX).toArray());
                case 3 -> readers.add(in.bytes(TAG_BYTES));
                case 4 -> content = in.bytes(NOTICE_BYTES_MAX);
                default -> in.skip();
            }
        }
        return new Notice(author, network, List.copyOf(readers), content);
    }
}
