package dev.starling.ipfs;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import dev.starling.internal.ipfs.ipld.Codecs;
import dev.starling.internal.ipfs.ipld.Link;
import dev.starling.internal.ipfs.unixfs.UnixFsNode;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Downloads a file or a directory, with requests in flight across files and directories. It works in two passes:
 *
 * <ol>
 *   <li>The survey visits each distinct entry once. It creates the directories and writes the files that consist of one block, so it
 *       writes no more than it has received. After it, the expanded size is known and is checked against the limits and the free space.
 *   <li>The second pass fetches the larger files, and then the entries that repeat others.
 * </ol>
 */
final class TreeDownload {
    private static final int OPEN_FILES_MAX = 24;
    /** The space that a file system needs for an entry, however small it is. */
    private static final int ENTRY_BYTES = 4096;

    /**
     * An entry that has yet to be read.
     *
     * @param pathBytes the length of its path below the root
     * @param expansion null after the survey
     */
    private record Visit(
            Link link,
            Destination.Item item,
            int depth,
            long pathBytes,
            @Nullable Expansion expansion) {}

    private record LargeFile(Cid cid, long bytes, Destination.Item item) {}

    /** The size that an earlier attempt has left is -1 if there is none. */
    private record OpenFile(FileWalk walk, Destination.Item item, long earlierBytes) {}

    private final UnixFs fs;
    private final long capacityBytes;
    private final Consumer<GetProgress> listener;
    private final WrittenLeaves written = new WrittenLeaves();
    private final Map<Bytes, Expansion> distinct = new HashMap<>();
    private final Deque<Visit> visits = new ArrayDeque<>();
    private final List<Visit> repeats = new ArrayList<>();
    private final Deque<LargeFile> largeFiles = new ArrayDeque<>();
    private final List<OpenFile> openFiles = new ArrayList<>();

    private boolean surveying = true;
    private long entries;
    private long pathBytes;
    private long totalBytes;
    private long estimatedBytes;
    private long doneBytes;
    private long resumedBytes;
    private long files;
    /** The links in the DAG-CBOR and DAG-JSON blocks that are saved as files. */
    private long unfollowedLinks;

    TreeDownload(UnixFs fs, long capacityBytes, Consumer<GetProgress> listener) {
        this.fs = fs;
        this.capacityBytes = capacityBytes;
        this.listener = listener;
    }

    GetProgress run(Link root, Destination.Item top) {
        Expansion whole = new Expansion();
        visits.add(new Visit(root, top, 0, 0, whole));
        drain();
        whole.sum(0, fs);
        entries = whole.entries();
        pathBytes = whole.pathBytes();
        totalBytes = whole.bytes();
        checkLimits();
        distinct.clear();
        surveying = false;
        drain();
        visits.addAll(repeats);
        repeats.clear();
        drain();
        return progress();
    }

    /** Adds what this download has not fetched to the changes that the destination reports. */
    Destination.Changes withOmissions(Destination.Changes changes) {
        if (unfollowedLinks == 0) {
            return changes;
        }
        List<String> leftOut = new ArrayList<>(changes.omitted());
        leftOut.add("the content behind " + unfollowedLinks + (unfollowedLinks == 1 ? " link" : " links")
                + " in DAG-CBOR or DAG-JSON blocks; get it by its path, or export everything as a CAR file");
        return new Destination.Changes(changes.renamed(), leftOut);
    }

    private GetProgress progress() {
        long total = surveying ? Math.max(totalBytes, estimatedBytes) : totalBytes;
        return new GetProgress(total, doneBytes, resumedBytes, files, fs.session.providers());
    }

    private void checkLimits() {
        fs.checkEntries(entries);
        fs.checkBytes(totalBytes);
        fs.checkPathBytes(pathBytes);
        long neededBytes = totalBytes + entries * ENTRY_BYTES;
        if (neededBytes > capacityBytes) {
            throw UnixFs.tooLarge("the content needs at least " + neededBytes + " bytes, but only " + capacityBytes
                    + " are free at the destination; free some space, or save somewhere else");
        }
    }

    private void drain() {
        while (true) {
            if (!fs.session.mayFetchAhead() || !startNext()) {
                if (fs.session.isIdle()) {
                    return;
                }
                fs.session.deliverNext();
            }
            listener.accept(progress());
        }
    }

    /** Takes one step that needs no block from the network, and returns false if there is none. */
    private boolean startNext() {
        for (Iterator<OpenFile> open = openFiles.iterator(); open.hasNext(); ) {
            OpenFile file = open.next();
            FileWalk.Piece piece = file.walk().peek();
            if (piece != null) {
                startPiece(file, piece);
                return true;
            }
            if (file.walk().isDone()) {
                open.remove();
                files++;
            }
        }
        if (!surveying && !largeFiles.isEmpty()) {
            if (openFiles.size() == OPEN_FILES_MAX) {
                return false;
            }
            open(largeFiles.removeFirst());
            return true;
        }
        if (visits.isEmpty()) {
            return false;
        }
        startVisit(visits.removeFirst());
        return true;
    }

    // ---- entries

    private void startVisit(Visit visit) {
        fs.checkDepth(visit.depth());
        Cid cid = visit.link().cid();
        ByteBuffer earlier =
                WrittenLeaves.verify(cid, visit.item(), 0, visit.item().existingBytes());
        ByteBuffer content = earlier == null && !surveying ? written.find(cid) : earlier;
        if (content != null) {
            saveSmallFile(visit, content, /* present= */ earlier != null);
            return;
        }
        fs.session.request(cid, visit.link().dagBytes(), /* keep= */ false, block -> accept(visit, block));
    }

    private void accept(Visit visit, ByteBuffer block) {
        Cid cid = visit.link().cid();
        UnixFsNode node = fs.decode(cid, block);
        if (surveying && Codecs.isStructured(cid.codec())) {
            unfollowedLinks += UnixFs.links(cid, block).size();
        }
        // The second pass needs these again, and can read only the content of files back from the destination.
        if (!(node instanceof UnixFsNode.File) || !node.links().isEmpty()) {
            fs.session.keep(cid.hash(), block);
        }
        switch (node) {
            case UnixFsNode.Symlink(Bytes target) -> saveSymlink(visit, target);
            case UnixFsNode.Directory directory -> readDirectory(visit, node);
            case UnixFsNode.Shard shard -> readDirectory(visit, node);
            case UnixFsNode.File file -> {
                if (file.bytes() == file.data().remaining()) {
                    saveSmallFile(visit, file.data(), /* present= */ false);
                } else {
                    countFile(visit, file.bytes());
                    largeFiles.add(new LargeFile(cid, file.bytes(), visit.item()));
                }
            }
        }
    }

    private void saveSymlink(Visit visit, Bytes target) {
        Expansion expansion = visit.expansion();
        if (expansion != null) {
            expansion.setSymlink(target.length());
            pathBytes += target.length();
            checkLimits();
        }
        visit.item().createSymlink(target);
    }

    private void countFile(Visit visit, long bytes) {
        Expansion expansion = visit.expansion();
        if (expansion != null) {
            expansion.setFile(bytes);
            totalBytes = Expansion.add(totalBytes, bytes);
            checkLimits();
        }
    }

    private void saveSmallFile(Visit visit, ByteBuffer content, boolean present) {
        countFile(visit, content.remaining());
        if (present) {
            resumedBytes += content.remaining();
        } else {
            trim(visit.item(), content.remaining());
            visit.item().write(0, content.slice());
        }
        written.remember(visit.link().cid(), visit.item(), 0, content.remaining());
        doneBytes += content.remaining();
        files++;
    }

    /** Removes what an earlier attempt's file has beyond its true size, and returns the size of the rest, or -1. */
    private static long trim(Destination.Item file, long bytes) {
        long earlierBytes = file.existingBytes();
        if (earlierBytes > bytes) {
            file.truncate(bytes);
        }
        return Math.min(earlierBytes, bytes);
    }

    private void readDirectory(Visit visit, UnixFsNode node) {
        if (visit.depth() == 0) {
            estimatedBytes = node.links().stream().mapToLong(Link::dagBytes).reduce(0, Expansion::add);
        }
        IntConsumer counter = more -> {
            if (surveying) {
                entries += more;
                checkLimits();
            }
        };
        fs.readDirectory(visit.link().cid(), node, counter, links -> enter(visit, links));
    }

    private void enter(Visit directory, List<Link> links) {
        for (Link link : links) {
            if (!UnixFs.isValidName(link.name().text())) {
                throw UnixFs.invalid(
                        directory.link().cid(),
                        "it has an entry named \"" + link.name().text()
                                + "\", which does not name a file in its directory");
            }
        }
        if (surveying) {
            pathBytes += links.stream()
                    .mapToLong(link -> childPathBytes(directory, link))
                    .sum();
            checkLimits();
        }
        directory.item().createDirectory();
        List<Visit> next = new ArrayList<>(links.size());
        List<Expansion.Child> expansions = new ArrayList<>();
        for (Link link : links) {
            Destination.Item item = directory.item().child(link.name());
            Expansion fresh = surveying ? new Expansion() : null;
            Expansion known = fresh == null
                    ? null
                    : distinct.putIfAbsent(link.cid().toV1().bytes(), fresh);
            if (known == null) {
                next.add(new Visit(link, item, directory.depth() + 1, childPathBytes(directory, link), fresh));
            } else {
                repeats.add(new Visit(link, item, directory.depth() + 1, childPathBytes(directory, link), null));
            }
            if (fresh != null) {
                expansions.add(new Expansion.Child(link.name().length(), known == null ? fresh : known));
            }
        }
        Expansion own = directory.expansion();
        if (own != null) {
            own.setDirectory(expansions);
        }
        next.reversed().forEach(visits::addFirst);
    }

    private static long childPathBytes(Visit directory, Link link) {
        return directory.pathBytes() + link.name().length() + 1;
    }

    // ---- large files

    private void open(LargeFile file) {
        FileWalk walk = new FileWalk(
                fs,
                0,
                file.bytes(),
                /* keep= */ false,
                (offset, data, leaf) -> {
                    file.item().write(offset, data.slice());
                    doneBytes += data.remaining();
                    if (leaf != null) {
                        written.remember(leaf.cid(), file.item(), offset, data.remaining());
                    }
                });
        walk.begin(file.cid(), file.bytes());
        openFiles.add(new OpenFile(walk, file.item(), trim(file.item(), file.bytes())));
    }

    private void startPiece(OpenFile file, FileWalk.Piece piece) {
        boolean present = piece.offset() + piece.bytes() <= file.earlierBytes()
                && WrittenLeaves.verify(piece.cid(), file.item(), piece.offset(), piece.bytes()) != null;
        ByteBuffer copy = present ? null : written.find(piece.cid());
        if (present) {
            resumedBytes += piece.bytes();
            written.remember(piece.cid(), file.item(), piece.offset(), (int) piece.bytes());
        } else if (copy != null && copy.remaining() == piece.bytes()) {
            file.item().write(piece.offset(), copy);
        } else {
            file.walk().requestNext();
            return;
        }
        file.walk().skipNext();
        doneBytes += piece.bytes();
    }
}
