package dev.starling.ipfs;

import dev.starling.core.Bytes;
import dev.starling.dht.Dht;
import dev.starling.encoding.Cid;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.Multihash;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.serving.Succession;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.ipfs.exchange.Exchange;
import dev.starling.internal.ipfs.exchange.Routing;
import dev.starling.internal.ipfs.ipld.Blocks;
import dev.starling.internal.ipfs.ipld.CarWriter;
import dev.starling.internal.ipfs.ipld.Link;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * IPFS on one peer: adds content and serves it with Bitswap, and fetches content by CID, IPNS name or DNSLink. Every block is verified against its
 * hash, so no provider needs to be trusted.
 *
 * <p>Methods that take an {@link IpfsPath} block while they fetch what the peer lacks, from connected peers, from providers in the DHT, and
 * from the configured HTTP services. They can throw a {@link PeerException} with one of these codes:
 *
 * <ul>
 *   <li>{@code NOT_FOUND}: a directory has no entry with that name, or an IPNS name or a domain has no record.
 *   <li>{@code TIMEOUT}: a block did not arrive within the {@linkplain IpfsOptions#timeout timeout}. The message gives the reasons.
 *   <li>{@code PROTOCOL}: the content is malformed.
 *   <li>{@code TOO_LARGE}: the content exceeds a {@linkplain DagLimits limit}.
 *   <li>{@code UNSUPPORTED}: the entry has the wrong type for the method, or uses an unknown hash function or codec.
 *   <li>{@code CLOSED} or {@code INTERRUPTED}: the peer was closed, or the thread was interrupted.
 * </ul>
 *
 * <p>Paths also lead through the maps, lists and links of blocks with an {@link IpldCodec}. Such a block counts as a file whose content is
 * the block itself. Only {@link #resolve} and {@link #encode} accept a path that ends at a value inside it.
 *
 * <p>Content is public: any peer that knows a CID can fetch it. This class is thread-safe. Do not call it on an event loop.
 *
 * <p>Content of {@code add} and {@code importCar} and pinned content are served and announced until {@code remove}, or until the peer
 * closes. A store on the disk keeps pins across restarts. What {@code open}, {@code copy}, {@code list} and {@code stat} fetch is served
 * until the cache evicts it, and is not announced. {@code get} and {@code exportCar} do not copy the content of files into the cache.
 */
public final class Ipfs {
    private static final ReentrantLock START_LOCK = new ReentrantLock();

    /** Lets {@link #on} find the instance of a peer, and ends its announcements with the peer. */
    private record Registration(Ipfs ipfs) implements HostProtocol {
        @Override
        public Optional<Pending<Boolean>> leave() {
            ipfs.announcer.close();
            return Optional.empty();
        }
    }

    private final ProtocolHost host;
    private final BlockStore store;
    private final OwnBlocks blocks;
    private final Exchange exchange;
    private final Announcer announcer;
    private final NameResolution names;
    private final DagLimits limits;
    private final Duration timeout;
    private final DecodedNodes decoded = new DecodedNodes();

    private Ipfs(ProtocolHost host, IpfsOptions options, Routing routing) {
        this.host = host;
        store = options.openStore(InternalHost.of(host).budgets());
        limits = options.dagLimits();
        timeout = options.blockTimeout();
        blocks = predecessor(host)
                .map(former -> former.blocks)
                .orElseGet(() -> new OwnBlocks(host, store, options.warnings()));
        exchange = new Exchange(host, blocks, routing);
        names = new NameResolution(host, routing.dht(), timeout);
        announcer = new Announcer(host, routing.dht(), this::localEntries, options.warnings());
    }

    /** Returns the instance whose content this host serves as its successor. */
    private static Optional<Ipfs> predecessor(ProtocolHost host) {
        return Succession.predecessorOf(host)
                .flatMap(former -> ProtocolHost.of(former).findProtocol(Registration.class))
                .map(Registration::ipfs);
    }

    /** Returns the peer's instance, and starts one with the {@linkplain IpfsOptions#defaults default options} if it has none. */
    public static Ipfs on(Peer peer) {
        return on(peer, Optional.empty());
    }

    /**
     * Starts IPFS on a peer, which serves blocks from now on until it is closed. The pins of the store are announced.
     *
     * @throws PeerException with {@code UNSUPPORTED} if it has been started on this peer before
     */
    public static Ipfs on(Peer peer, IpfsOptions options) {
        return on(peer, Optional.of(options));
    }

    private static Ipfs on(Peer peer, Optional<IpfsOptions> given) {
        ProtocolHost host = ProtocolHost.of(peer);
        START_LOCK.lock();
        try {
            Optional<Registration> running = host.findProtocol(Registration.class);
            if (running.isPresent() && given.isPresent()) {
                throw new PeerException(
                        PeerException.Code.UNSUPPORTED,
                        "IPFS runs on this peer already; Ipfs.on(peer) returns that instance");
            }
            if (running.isPresent()) {
                return running.get().ipfs();
            }
            IpfsOptions options = given.orElseGet(IpfsOptions::defaults);
            Ipfs ipfs = new Ipfs(host, options, options.routing(peer));
            host.add(ipfs.exchange);
            host.add(new Registration(ipfs));
            ipfs.store.pins().forEach(ipfs.announcer::announce);
            predecessor(host).ifPresent(former -> former.announcer.roots().forEach(ipfs.announcer::announce));
            return ipfs;
        } finally {
            START_LOCK.unlock();
        }
    }

    // ---- adding

    /** Adds content like {@link #add(Source, ImportProfile)}, with the profile {@code unixfs-v1-2025}. */
    public Cid add(Source source) {
        return add(source, ImportProfile.UNIXFS_V1_2025);
    }

    /**
     * Hashes content and serves it in place, until it is {@linkplain #remove removed} or the peer is closed. Nothing is copied into the
     * store. A block whose file has changed is no longer served. This method blocks while it hashes; see {@link #providerRecordCount} for the DHT.
     *
     * @throws PeerException with {@code STORAGE} if a file cannot be read or changes meanwhile
     * @throws IllegalArgumentException if the name of an entry is empty, {@code .} or {@code ..}, or contains a slash
     */
    public Cid add(Source source, ImportProfile profile) {
        Importer importer = new Importer(host, profile.layout());
        Cid root = importer.run(source);
        exchange.added(blocks.place(root, importer.placements()));
        announcer.announce(root);
        return root;
    }

    /**
     * Copies a stream into the store as one file, and pins and announces it. This method blocks until the stream ends, and does not close it.
     *
     * @throws PeerException with {@code TOO_LARGE} if the store's limit is reached, or {@code STORAGE} if the store cannot be written
     */
    public Cid add(InputStream content, ImportProfile profile) throws IOException {
        try (BlockStore.PinBuilder pin = store.beginPin()) {
            Cid root = Importer.stream(content, profile.layout(), (cid, block) -> addToPin(pin, cid, block));
            pin.commit(root);
            announcer.announce(root);
            return root;
        }
    }

    /** Returns the CID that {@link #add(Source, ImportProfile)} would return, and blocks and fails like it, but serves nothing. */
    public Cid computeCid(Source source, ImportProfile profile) {
        return new Importer(host, profile.layout()).run(source);
    }

    /**
     * Verifies a CAR file of version 1 or 2, and serves and announces its content in place like {@link #add(Source, ImportProfile)}.
     *
     * @return the roots that the file names or, if it names none, the blocks that no other block links
     * @throws PeerException with {@code PROTOCOL} if the file is malformed or lacks a block of one of its roots
     */
    public List<Cid> importCar(Source.File car) {
        CarIndex index = CarIndex.of(car);
        OwnBlocks candidate = new OwnBlocks(host, BlockStore.inMemory(0), warning -> {});
        candidate.place(index.roots().getFirst(), index.placements());
        Map<Cid, List<Placement>> byRoot = index.byRoot(root -> {
            Set<Multihash> reached = new LinkedHashSet<>();
            try (UnixFs fs =
                    new UnixFs(exchange.open(root, timeout, (hash, block) -> {}).offline(candidate), limits, decoded)) {
                DagWalk.run(fs, new Link(root, Bytes.EMPTY, 0), (cid, block) -> reached.add(cid.hash()));
            } catch (PeerException e) {
                throw e.code() == PeerException.Code.NOT_FOUND
                        ? new PeerException(
                                PeerException.Code.PROTOCOL,
                                car.name() + " is incomplete: " + e.getMessage()
                                        + "; get a complete copy of the CAR file",
                                e)
                        : e;
            }
            return reached;
        });
        byRoot.forEach((root, placements) -> exchange.added(blocks.place(root, placements)));
        index.roots().forEach(announcer::announce);
        return index.roots();
    }

    /**
     * Copies all blocks of some content into the store, keeps them there until the content is {@linkplain #remove removed}, and announces it.
     *
     * @return the CID of the pin
     * @throws PeerException with {@code TOO_LARGE} if the store's limit is reached, or {@code STORAGE} if the store cannot be written
     */
    public Cid pin(IpfsPath path) {
        return read(path, (fs, link) -> {
            try (BlockStore.PinBuilder pin = store.beginPin()) {
                DagWalk.run(fs, link, (cid, block) -> addToPin(pin, cid, block));
                pin.commit(link.cid());
            }
            announcer.announce(link.cid());
            return link.cid();
        });
    }

    private void addToPin(BlockStore.PinBuilder pin, Cid cid, ByteBuffer block) {
        if (cid.hash().code() != Multihash.IDENTITY) {
            pin.add(cid.hash(), block);
            exchange.added(List.of(cid.hash()));
        }
    }

    /**
     * Stops serving and announcing content that was added, imported or pinned. Its blocks are erased from the store, unless
     * another pin holds them. Records in the DHT remain until they expire.
     *
     * @return false if the peer had no such content
     */
    public boolean remove(Cid root) {
        announcer.withdraw(root);
        boolean wasInPlace = blocks.displace(root);
        return store.unpin(root) || wasInPlace;
    }

    /**
     * Returns, without blocking, the number of DHT nodes that store the provider record of added content. The peer keeps trying until there is
     * one. The result fails with {@code UNSUPPORTED} without a DHT, {@code NOT_FOUND} for other content, and {@code CLOSED} on removal.
     */
    public Pending<Integer> providerRecordCount(Cid root) {
        return announcer.result(root);
    }

    /** Returns the store of cached and pinned blocks. */
    public BlockStore store() {
        return store;
    }

    // ---- fetching

    /**
     * Connects to a peer that may have content, without blocking. It is dialed again whenever an operation looks for providers.
     *
     * @return the result of the first attempt, which fails like {@link Peer#connect(Multiaddr)}
     */
    public Pending<Connection> addProvider(Multiaddr address) {
        return exchange.addProvider(address);
    }

    /**
     * Replaces the IPNS name or the domain name of a path with what it points to. A path that begins with a CID is returned at once. A
     * DNSLink record is cached for its TTL.
     *
     * @throws PeerException with {@code NOT_FOUND} if there is no record, {@code TIMEOUT} if no name server responds, {@code UNSUPPORTED} for
     *     an IPNS name if the DHT is turned off, or the codes of a {@link Dht} query
     */
    public IpfsPath resolveName(IpfsPath path) {
        return names.resolve(path).path();
    }

    /** Like {@link #resolveName}, but also returns how long the result may be cached. */
    public ResolvedName resolveNameWithTtl(IpfsPath path) {
        return names.resolve(path);
    }

    /** Looks up the verified record of an IPNS name in its signed form, and blocks and fails like {@link #resolveName}. */
    public Bytes nameRecord(PeerId name) {
        return names.record(name);
    }

    /** Follows a path through directories and through CBOR and JSON blocks. A block that the path names as a whole is not fetched. */
    public ResolvedPath resolve(IpfsPath path) {
        IpfsPath resolved = resolveName(path);
        try (UnixFs fs = session(resolved.cid().orElseThrow())) {
            PathWalk.Result end = PathWalk.run(fs, resolved, (cid, block) -> {});
            return new ResolvedPath(end.cids(), end.remainder());
        }
    }

    /**
     * Returns the block at a path, or the value inside a block, converted to the given codec. Links in the value are not followed.
     *
     * @throws PeerException with {@code UNSUPPORTED} if the codec cannot express the value, such as a link in plain JSON
     */
    public Bytes encode(IpfsPath path, IpldCodec codec) {
        IpfsPath resolved = resolveName(path);
        try (UnixFs fs = session(resolved.cid().orElseThrow())) {
            return fs.encode(resolved, codec);
        }
    }

    /** Returns the type, size and CID of an entry. Only the blocks along the path are fetched. */
    public IpfsEntry stat(IpfsPath path) {
        return read(path, (fs, link) -> IpfsEntry.of(path.lastElement(), link.cid(), fs.fetch(link)));
    }

    /** Returns the entries of a directory with their types and sizes, for which the first block of most entries is fetched. */
    public List<IpfsEntry> list(IpfsPath path) {
        return read(path, (fs, directory) -> fs.describe(fs.entries(path, directory)));
    }

    /** Returns the names and CIDs in a directory, without fetching the entries themselves. */
    public List<IpfsLink> links(IpfsPath path) {
        return read(path, (fs, directory) -> fs.entries(path, directory)).stream()
                .map(IpfsLink::of)
                .toList();
    }

    /** Returns one block, of any codec, without interpreting it. */
    public Bytes block(IpfsPath path) {
        return read(path, (fs, link) -> Bytes.wrap(Blocks.copy(fs.session.get(link.cid(), link.dagBytes()))));
    }

    /**
     * Opens a file for reading at any position. The channel fetches what is read, and reads ahead while reading is sequential. It throws
     * {@link IOException} with the {@link PeerException} as its cause. Only its {@code close} is thread-safe, and the caller must call it.
     */
    public SeekableByteChannel open(IpfsPath path) {
        IpfsPath resolved = resolveName(path);
        UnixFs fs = session(resolved.cid().orElseThrow());
        try {
            return new ContentChannel(fs, fs.file(path, fs.resolve(resolved)));
        } catch (RuntimeException e) {
            fs.close();
            throw e;
        }
    }

    /**
     * Writes a range of a file to a stream, which it does not close. Only the blocks of that range are fetched.
     *
     * @param length the largest number of bytes to write; use {@link Long#MAX_VALUE} for the rest of the file
     * @return the number of bytes written, which is 0 if the offset is at or beyond the end
     * @throws IllegalArgumentException if the offset or the length is negative
     */
    public long copyRange(IpfsPath path, long offset, long length, OutputStream out) throws IOException {
        FileReader.checkRange(offset, length);
        IpfsPath resolved = resolveName(path);
        try (UnixFs fs = session(resolved.cid().orElseThrow())) {
            return FileReader.copy(fs, fs.file(path, fs.resolve(resolved)), offset, length, out);
        }
    }

    /** Begins a series of reads that can be cancelled, without blocking. Providers are looked up for the given root. */
    public IpfsRetrieval retrieve(Cid root) {
        return new IpfsRetrieval(session(root));
    }

    /** Like {@link #retrieve}, but uses only the blocks that this peer has. A read that needs another one fails with {@code NOT_FOUND}. */
    public IpfsRetrieval retrieveLocally(Cid root) {
        UnixFs fs = session(root);
        fs.session.offline(blocks);
        return new IpfsRetrieval(fs);
    }

    /** Downloads like {@link #get(IpfsPath, Destination, Consumer)}, without reports of the progress. */
    public GetResult get(IpfsPath path, Destination destination) {
        return get(path, destination, progress -> {});
    }

    /**
     * Downloads a file or a directory, and blocks until it is complete. After a failure, the same call resumes the download. The files are
     * not served to other peers; {@link #add} or {@link #pin} does that.
     *
     * @param listener called on the calling thread after each block, so it should be quick
     * @throws PeerException with {@code TOO_LARGE} if the content does not fit at the destination, or {@code STORAGE} if it cannot be written
     */
    public GetResult get(IpfsPath path, Destination destination, Consumer<GetProgress> listener) {
        return read(path, (fs, link) -> {
            Destination.Item top = destination.begin(link.cid());
            boolean resumable = true;
            GetResult result = null;
            try {
                TreeDownload download = new TreeDownload(fs, destination.capacityBytes(), listener);
                GetProgress progress = download.run(link, top);
                result = new GetResult(link.cid(), progress, download.withOmissions(destination.commit()));
                return result;
            } catch (PeerException e) {
                resumable = e.code() != PeerException.Code.TOO_LARGE
                        && e.code() != PeerException.Code.PROTOCOL
                        && e.code() != PeerException.Code.UNSUPPORTED;
                throw e;
            } finally {
                if (result == null) {
                    destination.abort(resumable);
                }
            }
        });
    }

    /**
     * Writes all blocks of some content to a stream as a CAR file of version 1, in the same order as Kubo. The stream is not closed.
     *
     * @return the root of the CAR file, which is the CID of the path's last entry
     */
    public Cid exportCar(IpfsPath path, OutputStream out) throws IOException {
        try {
            return read(path, (fs, link) -> {
                // Nothing is written unless the root can be found.
                fs.session.get(link.cid(), link.dagBytes());
                CarWriter car = new CarWriter(out, link.cid());
                DagWalk.run(fs, link, car::write);
                return link.cid();
            });
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private <T> T read(IpfsPath path, BiFunction<UnixFs, Link, T> reader) {
        IpfsPath resolved = resolveName(path);
        try (UnixFs fs = session(resolved.cid().orElseThrow())) {
            return reader.apply(fs, fs.resolve(resolved));
        }
    }

    private UnixFs session(Cid root) {
        return new UnixFs(
                exchange.open(root, timeout, (hash, block) -> {
                    if (blocks.cache(hash, block)) {
                        exchange.added(List.of(hash));
                    }
                }),
                limits,
                decoded);
    }

    private List<Cid> localEntries(Cid cid) {
        if (cid.codec() != Cid.DAG_PB) {
            return List.of();
        }
        try (UnixFs fs = session(cid)) {
            fs.session.offline(blocks);
            Link link = new Link(cid, Bytes.EMPTY, 0);
            return IpfsEntry.of("", cid, fs.fetch(link)).type() == IpfsEntry.Type.DIRECTORY
                    ? fs.entries(IpfsPath.of(cid), link).stream().map(Link::cid).toList()
                    : List.of();
        }
    }
}
