package dev.starling.ipfs;

import dev.starling.encoding.Cid;
import dev.starling.encoding.Multihash;
import dev.starling.internal.ipfs.ipld.CarReader;
import dev.starling.peer.PeerException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The verified blocks of a CAR file, as positions in that file.
 *
 * @param roots the distinct roots that the header names, or else the blocks that no other block links. There is at least one
 */
record CarIndex(List<Cid> roots, List<Placement> placements) {
    /** Each root is walked and indexed separately. */
    private static final int ROOTS_MAX = 256;

    /** The empty identity CID, which the CARv1 specification recommends for a file that has blocks but no root. */
    private static final Cid PLACEHOLDER = Cid.parse("bafkqaaa");

    /** Reads and hashes the whole file. */
    static CarIndex of(Source.File file) {
        CarReader reader;
        try {
            reader = new CarReader(new BufferedInputStream(stream(file), 256 << 10));
        } catch (IOException | IllegalArgumentException e) {
            throw invalid(file, e, "to publish an ordinary file, add it instead of importing it");
        }
        try {
            return read(file, reader);
        } catch (IOException | IllegalArgumentException e) {
            throw invalid(file, e, "if it was cut off or damaged on its way, get a complete copy");
        }
    }

    private static PeerException invalid(Source.File file, Exception cause, String advice) {
        return new PeerException(
                PeerException.Code.PROTOCOL,
                file.name() + " is not a valid CAR file: " + cause.getMessage() + "; " + advice,
                cause);
    }

    private static CarIndex read(Source.File file, CarReader reader) throws IOException {
        List<Placement> placements = new ArrayList<>();
        // Without roots in the header, the blocks that no other block links take their place.
        Map<Multihash, Cid> unlinked = new LinkedHashMap<>();
        Set<Multihash> linked = new HashSet<>();
        for (CarReader.Section section = reader.next(); section != null; section = reader.next()) {
            Cid cid = section.cid();
            int bytes = section.block().remaining();
            placements.add(new Placement.InFile(cid.hash(), file, section.offset(), bytes, bytes));
            if (reader.roots().isEmpty()) {
                unlinked.putIfAbsent(cid.hash(), cid);
                UnixFs.links(cid, section.block())
                        .forEach(link -> linked.add(link.cid().hash()));
            }
        }
        unlinked.keySet().removeAll(linked);
        List<Cid> roots = Stream.concat(reader.roots().stream(), unlinked.values().stream())
                .distinct()
                .filter(root -> placements.isEmpty() || !root.equals(PLACEHOLDER))
                .toList();
        if (roots.isEmpty()) {
            throw new PeerException(
                    PeerException.Code.PROTOCOL,
                    file.name() + " names no content: "
                            + (placements.isEmpty()
                                    ? "it has neither roots nor blocks"
                                    : "its root is the placeholder " + PLACEHOLDER)
                            + "; export it again with the CID of the content as its root");
        }
        if (roots.size() > ROOTS_MAX) {
            throw new PeerException(
                    PeerException.Code.PROTOCOL,
                    file.name() + " has " + roots.size() + " roots, not 1 to " + ROOTS_MAX
                            + "; export the content again under fewer roots");
        }
        return new CarIndex(roots, placements);
    }

    /**
     * Returns the blocks with which each root is served: those that it reaches. The first root also gets those that no root reaches.
     *
     * @param reached returns the hashes of a root's DAG
     */
    Map<Cid, List<Placement>> byRoot(Function<Cid, Set<Multihash>> reached) {
        Map<Multihash, Placement> byHash = new LinkedHashMap<>();
        placements.forEach(placement -> byHash.putIfAbsent(placement.hash(), placement));
        Map<Multihash, Placement> unreached = new LinkedHashMap<>(byHash);
        Map<Cid, List<Placement>> byRoot = new LinkedHashMap<>();
        for (Cid root : roots.reversed()) {
            List<Placement> own = new ArrayList<>();
            for (Multihash hash : reached.apply(root)) {
                unreached.remove(hash);
                // The file need not contain the empty block.
                Optional.ofNullable(byHash.get(hash)).ifPresent(own::add);
            }
            if (root.equals(roots.getFirst())) {
                own.addAll(unreached.values());
            }
            byRoot.put(root, own);
        }
        return byRoot;
    }

    private static InputStream stream(Source.File file) {
        return new InputStream() {
            private long position;

            @Override
            public int read() {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
            }

            @Override
            public int read(byte[] into, int offset, int length) {
                int bytes = (int) Math.min(length, file.bytes() - position);
                file.read(position, ByteBuffer.wrap(into).slice(offset, bytes));
                position += bytes;
                return bytes == 0 && length > 0 ? -1 : bytes;
            }
        };
    }
}
