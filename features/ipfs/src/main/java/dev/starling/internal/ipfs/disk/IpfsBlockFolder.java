package dev.starling.internal.ipfs.disk;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import dev.starling.encoding.Multihash;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.internal.core.encoding.ProtoWriter;
import dev.starling.internal.host.platform.Renames;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.disk.FileSync;
import dev.starling.internal.store.disk.LockedFile;
import dev.starling.ipfs.BlockStorage;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A block store's files: {@code blocks/XY/HASH} for each block, where HASH is the multihash in hexadecimal and ends with XY, and one file in
 * {@code pins} for each pin. Cached blocks are not forced to the disk, because the store verifies every block that it reads.
 */
public final class IpfsBlockFolder implements BlockStorage {
    private static final String TEMPORARY = "incoming";
    private static final String SYNCING = "syncing-";
    private static final int ROOT = 1;
    private static final int BLOCK = 2;
    private static final int HASH_BYTES_MAX = 192;
    private static final int BLOCK_BYTES_MAX = 2 << 20;
    /** The JDK reads through a native buffer, which stays in the processor's cache at this size. */
    private static final int READ_BYTES = 128 << 10;

    private final Path folder;
    private final LockedFile lock;

    private IpfsBlockFolder(Path folder, LockedFile lock) {
        this.folder = folder;
        this.lock = lock;
    }

    public static IpfsBlockFolder open(Path given) {
        try {
            FileSync.createFolders(given.resolve("blocks"));
            FileSync.createFolders(given.resolve("pins"));
            Path folder = given.toRealPath();
            return new IpfsBlockFolder(
                    folder,
                    LockedFile.tryLock(folder.resolve("lock"))
                            .orElseThrow(() -> new IOException("another peer has it open")));
        } catch (IOException e) {
            throw failure(given, e);
        }
    }

    private static PeerException failure(Path path, IOException e) {
        return new PeerException(
                FileProblems.code(e), "cannot use the block store at " + path + ": " + FileProblems.text(e), e);
    }

    private Path blockFile(Multihash hash) {
        String name = hash.bytes().hex();
        return folder.resolve("blocks")
                .resolve(name.substring(name.length() - 2))
                .resolve(name);
    }

    /** An identity CID can be too long for a file name. */
    private Path pinFile(Cid root) {
        return folder.resolve("pins")
                .resolve(Bytes.wrap(Hashes.sha256(root.bytes().backingArray())).hex());
    }

    @Override
    public Map<Multihash, Integer> blocks() {
        record Stored(Multihash hash, int bytes, long modifiedMs) {}
        List<Stored> stored = new ArrayList<>();
        try (Stream<Path> all = Files.walk(folder.resolve("blocks"), 2)) {
            for (Iterator<Path> files = all.iterator(); files.hasNext(); ) {
                Path file = files.next();
                BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
                if (attributes.isRegularFile() && attributes.size() <= BLOCK_BYTES_MAX) {
                    hashOf(file)
                            .ifPresent(hash -> stored.add(new Stored(
                                    hash,
                                    (int) attributes.size(),
                                    attributes.lastModifiedTime().toMillis())));
                }
            }
        } catch (IOException e) {
            throw failure(folder, e);
        } catch (UncheckedIOException e) {
            throw failure(folder, Objects.requireNonNull(e.getCause()));
        }
        stored.sort(Comparator.comparingLong(Stored::modifiedMs));
        Map<Multihash, Integer> sizes = new LinkedHashMap<>();
        stored.forEach(block -> sizes.put(block.hash(), block.bytes()));
        return sizes;
    }

    /** Returns empty for a file that is not a block, such as one that a file manager has created. */
    private static Optional<Multihash> hashOf(Path file) {
        try {
            return Optional.of(Multihash.of(Bytes.fromHex(String.valueOf(file.getFileName()))));
        } catch (IllegalArgumentException foreign) {
            return Optional.empty();
        }
    }

    @Override
    public Map<Cid, List<Multihash>> pins() {
        Map<Cid, List<Multihash>> pins = new LinkedHashMap<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder.resolve("pins"), "[0-9a-f]*")) {
            for (Path file : files) {
                readPin(file, pins);
            }
        } catch (IOException e) {
            throw failure(folder, e);
        }
        return pins;
    }

    /** A damaged pin is an error, because ignoring it would let the cache evict its blocks. The root comes last and so marks the end. */
    private static void readPin(Path file, Map<Cid, List<Multihash>> pins) throws IOException {
        List<Multihash> blocks = new ArrayList<>();
        try {
            for (ProtoReader in = ProtoReader.of(Files.readAllBytes(file)); in.next(); ) {
                if (in.field() == ROOT) {
                    pins.put(Cid.of(in.bytes(HASH_BYTES_MAX)), blocks);
                    return;
                }
                blocks.add(Multihash.of(in.bytes(HASH_BYTES_MAX)));
            }
        } catch (IllegalArgumentException e) {
            throw new IOException("the pin " + file + " is damaged; remove it and pin the content again", e);
        }
        throw new IOException("the pin " + file + " is cut short; remove it and pin the content again");
    }

    @Override
    public @Nullable ByteBuffer read(Multihash hash) {
        try (FileChannel file = FileChannel.open(blockFile(hash))) {
            // A file that is too long for a block fails its verification.
            ByteBuffer block = ByteBuffer.allocate((int) Math.min(file.size(), BLOCK_BYTES_MAX + 1));
            int count = 0;
            while (count >= 0 && block.position() < block.capacity()) {
                count = file.read(block.limit(Math.min(block.capacity(), block.position() + READ_BYTES)));
            }
            return block.flip();
        } catch (NoSuchFileException missing) {
            return null;
        } catch (IOException e) {
            throw failure(folder, e);
        }
    }

    @Override
    public void write(Multihash hash, ByteBuffer block) {
        try {
            replace(blockFile(hash), block.slice(), /* durable= */ false);
        } catch (IOException e) {
            throw failure(folder, e);
        }
    }

    private void replace(Path file, ByteBuffer content, boolean durable) throws IOException {
        Path temporary = folder.resolve(TEMPORARY);
        try (FileChannel channel = FileChannel.open(
                temporary, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING)) {
            while (content.hasRemaining()) {
                channel.write(content);
            }
            if (durable) {
                channel.force(true);
            }
        }
        try {
            Renames.replace(temporary, file);
        } catch (NoSuchFileException noParent) {
            Files.createDirectories(Objects.requireNonNull(file.getParent()));
            Renames.replace(temporary, file);
        }
    }

    @Override
    public void delete(Multihash hash) {
        deleteFile(blockFile(hash));
    }

    @Override
    public void writePin(Cid root, List<Multihash> blocks) {
        ProtoWriter pin = new ProtoWriter();
        Set<Path> needed = new LinkedHashSet<>(List.of(folder, folder.resolve("blocks")));
        try {
            for (Multihash hash : blocks) {
                pin.bytes(BLOCK, hash.bytes());
                needed.add(blockFile(hash));
                needed.add(Objects.requireNonNull(blockFile(hash).getParent()));
            }
            sync(root, blocks, needed);
            replace(pinFile(root), ByteBuffer.wrap(pin.bytes(ROOT, root.bytes()).toArray()), /* durable= */ true);
            FileSync.folder(folder.resolve("pins"));
        } catch (IOException e) {
            throw failure(folder, e);
        }
    }

    /** A marker outlasts a sync that fails or is interrupted. Until that pin succeeds, every pin writes its blocks again. */
    private void sync(Cid root, List<Multihash> blocks, Set<Path> needed) throws IOException {
        try (DirectoryStream<Path> markers = Files.newDirectoryStream(
                folder, entry -> String.valueOf(entry.getFileName()).startsWith(SYNCING))) {
            if (markers.iterator().hasNext()) {
                for (Multihash hash : blocks) {
                    FileSync.rewrite(blockFile(hash));
                }
            }
        }
        Path marker = Files.write(folder.resolve(SYNCING + pinFile(root).getFileName()), new byte[0]);
        FileSync.all(needed);
        Files.delete(marker);
    }

    @Override
    public void deletePin(Cid root) {
        deleteFile(pinFile(root));
        try {
            FileSync.folder(folder.resolve("pins"));
        } catch (IOException e) {
            throw failure(folder, e);
        }
    }

    private void deleteFile(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            throw failure(folder, e);
        }
    }

    @Override
    public void close() {
        lock.close();
    }
}
