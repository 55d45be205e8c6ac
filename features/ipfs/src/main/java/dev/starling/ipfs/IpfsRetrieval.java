package dev.starling.ipfs;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import dev.starling.internal.ipfs.ipld.Blocks;
import dev.starling.internal.ipfs.ipld.Link;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Several reads of related content, such as those that answer one HTTP request. They share the providers that have been found and the
 * {@linkplain DagLimits limits}, and the blocks that they fetch go into the cache. {@link Ipfs#retrieve} returns an instance, which the
 * caller must close.
 *
 * <p>The methods block and fail like those of {@link Ipfs}, and do not close the streams that they are given. Only {@link #close} is
 * thread-safe, and it cancels a read that is running.
 */
public final class IpfsRetrieval implements AutoCloseable {
    private record Block(Cid cid, ByteBuffer bytes) {}

    private final UnixFs fs;
    /** Callers ask for an entry's size and then read it, which should not load its block twice. */
    private @Nullable Block last;

    IpfsRetrieval(UnixFs fs) {
        this.fs = fs;
    }

    /**
     * Follows a path like {@link Ipfs#resolve}.
     *
     * @throws IllegalArgumentException if the path does not begin with a CID; see {@link Ipfs#resolveName}
     */
    public ResolvedPath resolve(IpfsPath path) {
        PathWalk.Result end = PathWalk.run(fs, checked(path), (cid, block) -> {});
        return new ResolvedPath(end.cids(), end.remainder());
    }

    private static IpfsPath checked(IpfsPath path) {
        if (path.cid().isEmpty()) {
            throw new IllegalArgumentException(path + " begins with a name; pass it to Ipfs.resolveName first");
        }
        return path;
    }

    private ByteBuffer load(Cid cid) {
        if (last == null || !last.cid().equals(cid)) {
            last = new Block(cid, fs.session.get(cid, 0));
        }
        return last.bytes().duplicate();
    }

    /** Returns one block, of any codec, without interpreting it. */
    public Bytes block(Cid cid) {
        return Bytes.wrap(Blocks.copy(load(cid)));
    }

    /** Returns a block in another codec, like {@link Ipfs#encode}. */
    public Bytes encode(Cid cid, IpldCodec codec) {
        return fs.encode(IpfsPath.of(cid), codec);
    }

    /** Returns the type and the size of an entry, whose name is its CID. */
    public IpfsEntry stat(Cid cid) {
        return IpfsEntry.of(cid.toString(), cid, fs.decode(cid, load(cid)));
    }

    /**
     * Returns the links of a directory by their exact names, which need not be UTF-8. Of several links with one name, it has only the first.
     *
     * @param counted is given the number of links so far before they are collected, and can end the read with an unchecked exception
     */
    public SequencedMap<Bytes, IpfsLink> links(Cid directory, LongConsumer counted) {
        SequencedMap<Bytes, IpfsLink> named = new LinkedHashMap<>();
        for (Link link : fs.entries(IpfsPath.of(directory), new Link(directory, Bytes.EMPTY, 0), counted)) {
            named.putIfAbsent(link.name(), IpfsLink.of(link));
        }
        return Collections.unmodifiableSequencedMap(named);
    }

    /**
     * Fetches the first blocks of many entries at once. The listener gets each entry on the calling thread as soon as it is known, so it
     * has had the available ones if this method fails or is cancelled.
     */
    public void statAll(List<IpfsLink> links, Consumer<IpfsEntry> listener) {
        for (Iterator<IpfsLink> next = links.iterator(); next.hasNext() || !fs.session.isIdle(); ) {
            if (next.hasNext() && fs.session.mayFetchAhead()) {
                IpfsLink link = next.next();
                fs.session.request(
                        link.cid(),
                        link.dagBytes(),
                        /* keep= */ true,
                        block -> listener.accept(IpfsEntry.of(link.name(), link.cid(), fs.decode(link.cid(), block))));
            } else {
                fs.session.deliverNext();
            }
        }
    }

    /** Writes a range of a file, like {@link Ipfs#copyRange}. */
    public long copyRange(Cid file, long offset, long length, OutputStream out) throws IOException {
        FileReader.checkRange(offset, length);
        return FileReader.copy(fs, UnixFs.asFile(IpfsPath.of(file), fs.decode(file, load(file))), offset, length, out);
    }

    /**
     * Writes a CAR file of version 1 with which a reader can verify a path from its root. It has the blocks along the path, and then the
     * selected blocks in depth-first order. Its root is the last block of the path. Blocks with an identity hash are left out.
     *
     * @throws IllegalArgumentException if the path does not begin with a CID
     */
    public void exportCar(IpfsPath path, CarSelection selection, OutputStream out) throws IOException {
        try {
            CarExport.run(fs, checked(path), selection, out);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /**
     * Writes a file or a directory as a TAR archive, whose top entry is named after the CID. All entries have the same time.
     *
     * @throws PeerException with {@code PROTOCOL} if a name is repeated in its directory, or could lead out of it
     */
    public void exportTar(Cid cid, OutputStream out) throws IOException {
        try {
            TarExport.run(fs, cid, out);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** Withdraws all requests for blocks. A read that is running fails with {@code CLOSED}. */
    @Override
    public void close() {
        fs.close();
    }
}
