package dev.starling.internal.torrent.swarm;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.torrent.metainfo.Metainfo;
import dev.starling.internal.torrent.wire.WireHandshake;
import dev.starling.internal.torrent.wire.WireMessage;
import dev.starling.internal.torrent.wire.WireMessage.Block;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Presents a web seed (BEP 19) to a {@link TorrentMachine} as a peer that has all pieces. It serves block requests from
 * byte ranges that it fetches one at a time. A range starts at a requested block and extends to the end of its piece,
 * or over the following pieces if they are requested too.
 */
public final class WebSeed implements Machine<WebSeed.Input, WebSeed.Output> {
    private static final int RANGE_BYTES_MAX = 4 << 20;
    private static final long BACKOFF_NS = 10 * SECOND;
    private static final int FAILURES_MAX = 5;

    /** An input of the machine. */
    public sealed interface Input {
        /** Starts the web seed. */
        record Start() implements Input {}

        /** A message from the swarm to this peer. */
        record Said(WireMessage message) implements Input {}

        /** The data of the last fetch. */
        record Fetched(byte[] bytes) implements Input {}

        /** The last fetch has failed. */
        record Failed() implements Input {}

        record Tick() implements Input {}
    }

    /** An output of the machine. */
    public sealed interface Output {
        /** A message to the swarm. */
        record Say(WireMessage message) implements Output {}

        /** Fetch a byte range of a URL. */
        record Fetch(String address, long begin, int bytes) implements Output {}

        /** The server has failed too often and is abandoned. */
        record GiveUp() implements Output {}
    }

    private final Metainfo torrent;
    private final String address;
    private final Set<Block> wanted = new LinkedHashSet<>();
    /** The parts of the range that have not been fetched. */
    private final ArrayDeque<Part> missing = new ArrayDeque<>();

    /** The position of the range in the torrent. */
    private long from;

    private byte[] range = {};
    private boolean fetching;
    private int failures;
    private long againNs = Env.NEVER;

    /**
     * One file's part of a range.
     *
     * @param at its offset in the range
     */
    private record Part(Metainfo.File file, long begin, int bytes, int at) {}

    /**
     * Creates the machine.
     *
     * @param address one of {@link Metainfo#webSeeds}
     */
    public WebSeed(Metainfo torrent, String address) {
        this.torrent = torrent;
        this.address = address;
    }

    /** Returns the handshake with which it joins the swarm. */
    public WireHandshake handshake() {
        Bytes id = Bytes.wrap(Hashes.sha1(Bytes.utf8(address).backingArray()));
        return new WireHandshake(torrent.infoHash(), id, true, false, false);
    }

    @Override
    public long deadlineNs() {
        return againNs;
    }

    @Override
    public void handle(Input input, Env<? super Output> env) {
        if (failures > FAILURES_MAX) {
            return;
        }
        switch (input) {
            case Input.Start unused -> {
                send(new WireMessage.AllOrNone(true), env);
                send(new WireMessage.Choke(false), env);
            }
            case Input.Said(WireMessage message) -> onMessage(message, env);
            case Input.Fetched(byte[] bytes) -> fetched(bytes, env);
            case Input.Failed unused -> failed(env);
            case Input.Tick unused -> {
                if (env.nowNs() >= againNs) {
                    againNs = Env.NEVER;
                    send(new WireMessage.Choke(false), env);
                }
            }
        }
    }

    private static void send(WireMessage message, Env<? super Output> env) {
        env.out(new Output.Say(message));
    }

    private void onMessage(WireMessage message, Env<? super Output> env) {
        switch (message) {
            case WireMessage.KeepAlive m -> send(m, env);
            case WireMessage.Request m -> {
                if (againNs == Env.NEVER) {
                    wanted.add(m.block());
                    advance(env);
                } else {
                    send(new WireMessage.Reject(m.block()), env);
                }
            }
            case WireMessage.Cancel m -> {
                if (wanted.remove(m.block())) {
                    send(new WireMessage.Reject(m.block()), env);
                }
            }
            // A web seed has all pieces, wants none and supports no extensions.
            case WireMessage.Choke unused -> {}
            case WireMessage.Interest unused -> {}
            case WireMessage.Have unused -> {}
            case WireMessage.Pieces unused -> {}
            case WireMessage.AllOrNone unused -> {}
            case WireMessage.Reject unused -> {}
            case WireMessage.Data unused -> {}
            case WireMessage.DhtPort unused -> {}
            case WireMessage.Hint unused -> {}
            case WireMessage.Extended unused -> {}
            case WireMessage.Other unused -> {}
        }
    }

    /** Serves the blocks that the current range contains, and fetches the next range. */
    private void advance(Env<? super Output> env) {
        if (fetching) {
            return;
        }
        for (Iterator<Block> all = wanted.iterator(); all.hasNext(); ) {
            Block block = all.next();
            long offset = position(block) - from;
            if (offset >= 0 && offset + block.length() <= range.length) {
                all.remove();
                byte[] data = Bytes.of(range, (int) offset, block.length()).backingArray();
                send(new WireMessage.Data(block.piece(), block.begin(), data, 0), env);
            }
        }
        if (!wanted.isEmpty()) {
            begin(wanted.iterator().next());
            fetchNext(env);
        }
    }

    private long position(Block block) {
        return (long) block.piece() * torrent.pieceBytes() + block.begin();
    }

    private void begin(Block first) {
        int last = first.piece();
        for (Block block : wanted) {
            if (block.piece() == last + 1 && block.begin() == 0) {
                last++;
            }
        }
        from = position(first);
        long end = (long) last * torrent.pieceBytes() + torrent.bytesOf(last);
        range = new byte[(int) Math.min(end - from, Math.max(RANGE_BYTES_MAX, first.length()))];
        long to = from + range.length;
        long at = 0;
        for (Metainfo.File file : torrent.files()) {
            long begins = Math.max(from, at);
            long ends = Math.min(to, at + file.bytes());
            if (begins < ends && !file.padding()) {
                missing.add(new Part(file, begins - at, (int) (ends - begins), (int) (begins - from)));
            }
            at += file.bytes();
        }
    }

    private void fetchNext(Env<? super Output> env) {
        Part next = missing.peek();
        fetching = next != null;
        if (next == null) {
            advance(env);
        } else {
            env.out(new Output.Fetch(address(next.file()), next.begin(), next.bytes()));
        }
    }

    /** Returns a file's URL. A URL that ends with a slash is extended by the torrent's name and the file's path. */
    private String address(Metainfo.File file) {
        boolean folder = address.endsWith("/");
        if (!torrent.folder()) {
            return folder ? address + encoded(torrent.name()) : address;
        }
        // As in libtorrent, the URL for a folder with one file may name that file itself.
        String last = file.path().substring(file.path().lastIndexOf('/') + 1);
        if (torrent.files().size() == 1 && (address.endsWith("/" + last) || address.endsWith("/" + encoded(last)))) {
            return address;
        }
        StringBuilder all = new StringBuilder(folder ? address : address + "/").append(encoded(torrent.name()));
        for (String name : file.path().split("/")) {
            all.append('/').append(encoded(name));
        }
        return all.toString();
    }

    private static String encoded(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
    }

    private void fetched(byte[] bytes, Env<? super Output> env) {
        Part part = missing.peek();
        if (part == null || part.bytes() != bytes.length) {
            failed(env);
            return;
        }
        missing.remove();
        failures = 0;
        System.arraycopy(bytes, 0, range, part.at(), bytes.length);
        fetchNext(env);
    }

    /** Rejects the outstanding requests and backs off, so that other peers are asked. */
    private void failed(Env<? super Output> env) {
        fetching = false;
        missing.clear();
        range = new byte[0];
        failures++;
        if (failures > FAILURES_MAX) {
            env.out(new Output.GiveUp());
            return;
        }
        againNs = env.nowNs() + (BACKOFF_NS << failures);
        send(new WireMessage.Choke(true), env);
        for (Block block : wanted) {
            send(new WireMessage.Reject(block), env);
        }
        wanted.clear();
    }
}
