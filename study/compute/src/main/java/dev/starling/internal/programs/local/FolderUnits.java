package dev.starling.internal.programs.local;

import dev.starling.internal.host.platform.Renames;
import dev.starling.internal.host.problems.Subcode;
import dev.starling.internal.store.disk.FileSync;
import dev.starling.internal.store.disk.FileTrees;
import dev.starling.internal.store.disk.TemporaryPath;
import dev.starling.internal.transfer.disk.FolderTree;
import dev.starling.peer.PeerException;
import dev.starling.transfer.FolderWalk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Work units from a folder: each file is one input, and its result gets the same name in the result folder.
 *
 * @param edition the names, sizes and modification times of the inputs
 * @param skipped the hidden entries, which are no inputs
 * @param undecodable the relative paths that are not valid UTF-8, by their percent-encoded names
 */
public record FolderUnits(
        Path inputs,
        Path results,
        List<String> names,
        List<String> skipped,
        String edition,
        Map<String, Path> undecodable)
        implements WorkUnits {
    private static final long INPUT_MAX = 1L << 30;

    /** The JVM puts this character in place of bytes that it cannot decode. */
    private static final char UNDECODABLE = '\ufffd';

    public static FolderUnits of(Path named, Path results) throws IOException {
        return of(named, results, FolderWalk.DEFAULT);
    }

    /**
     * Lists the inputs by the given rules. A link to a listed file counts as a file.
     *
     * @throws PeerException with {@code STORAGE} if the rules omit an entry, because the results would be incomplete
     */
    public static FolderUnits of(Path named, Path results, FolderWalk rules) throws IOException {
        Path inputs = Files.isSymbolicLink(named) ? named.toRealPath() : named;
        List<String> names = new ArrayList<>();

        Map<String, Path> undecodable = new HashMap<>();
        FileSync.createFolders(results);
        if (Files.isSameFile(inputs, results)) {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    "results would be written over the inputs, because --out is the folder of --inputs:"
                            + " name another folder with --out");
        }
        FolderTree tree = FolderTree.inside(inputs, rules, results);
        if (!tree.omissions().isEmpty()) {
            throw Subcode.INCOMPLETE.exception(
                    PeerException.Code.STORAGE,
                    "the job would lack the input " + tree.omissions().getFirst() + "; move it out of " + named
                            + ", or add --follow-links if it is a link whose target volunteers may read");
        }
        for (FolderTree.Item item : tree.items()) {
            if (item.attributes().isRegularFile()) {
                Path relative = inputs.relativize(item.named());
                String name = relative.toString();
                if (name.indexOf(UNDECODABLE) >= 0) {
                    // The leading "./" keeps this name apart from a file whose name really has percent signs.
                    name = "./"
                            + inputs.toUri().relativize(item.named().toUri()).getRawPath();
                    undecodable.put(name, relative);
                }
                names.add(name);
            }
        }
        names.sort(null);
        StringBuilder edition = new StringBuilder();
        for (String name : names) {
            BasicFileAttributes of =
                    Files.readAttributes(resolve(inputs, name, undecodable), BasicFileAttributes.class);
            edition.append(of.size())
                    .append(' ')
                    .append(of.lastModifiedTime())
                    .append(' ')
                    .append(name)
                    .append('\n');
        }
        return new FolderUnits(
                inputs, results, List.copyOf(names), tree.hidden(), edition.toString(), Map.copyOf(undecodable));
    }

    private static Path resolve(Path folder, String name, Map<String, Path> undecodable) {
        Path exact = undecodable.get(name);
        return exact == null ? folder.resolve(name) : folder.resolve(exact);
    }

    @Override
    public byte[] input(String name) throws IOException {
        Path file = resolve(inputs, name, undecodable);
        if (Files.size(file) > INPUT_MAX) {
            throw new IOException(
                    "an input may have at most 1 GiB, but this one has " + Files.size(file) + " bytes; split it");
        }
        return Files.readAllBytes(file);
    }

    @Override
    public void store(String name, byte[] result) throws IOException {
        Path to = resolve(results, name, undecodable);
        Files.createDirectories(to.toAbsolutePath().getParent());
        try (TemporaryPath part = TemporaryPath.in(results)) {
            Files.write(part.path(), result, StandardOpenOption.CREATE_NEW);
            // After a power cut, a file with the final name must be complete.
            FileSync.file(part.path());
            Renames.replace(part.path(), to);
        }
    }

    @Override
    public boolean publishesEachResult() {
        return true;
    }

    @Override
    public void forget(String name) throws IOException {
        Path file = resolve(results, name, undecodable);
        Files.deleteIfExists(file);
        Path parent = file.getParent();
        // The sync of the result folder does not cover its subfolders.
        if (parent != null && !parent.equals(results)) {
            FileSync.folder(parent);
        }
    }

    @Override
    public boolean has(String name) throws IOException {
        return FileTrees.isRegularFile(resolve(results, name, undecodable));
    }

    @Override
    public Optional<Path> foreignFile(String name, Journal journal) throws IOException {
        return !journal.hasWritten(name) && has(name)
                ? Optional.of(resolve(results, name, undecodable))
                : Optional.empty();
    }

    @Override
    public Path journal() {
        return results.resolve(".starling-compute-log");
    }

    @Override
    public void sync() throws IOException {
        FileSync.folder(results);
    }
}
