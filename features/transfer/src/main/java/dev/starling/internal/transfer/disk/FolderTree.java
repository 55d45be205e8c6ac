package dev.starling.internal.transfer.disk;

import dev.starling.internal.store.disk.FileProblems;
import dev.starling.transfer.FolderWalk;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The entries of local folders that the rules of a {@link FolderWalk} include.
 *
 * @param items the entries, sorted by their paths
 * @param hidden the paths of the hidden entries that were left out, without the contents of hidden folders
 * @param omissions every other entry that was left out, as its path with the reason in parentheses
 */
public record FolderTree(List<Item> items, List<String> hidden, List<String> omissions) {
    /**
     * A file, a folder or a symbolic link.
     *
     * @param path the unique path below the top folder, with {@code /} as separator. Undecodable bytes are U+FFFD
     * @param named the local path by which the walk has reached the entry
     * @param real the local path without symbolic links; for a link, that of its final target
     * @param attributes the attributes of {@code real}
     * @param link for a link, the path of its target below the top folder, which itself is {@code .}; otherwise empty
     */
    public record Item(String path, Path named, Path real, BasicFileAttributes attributes, String link) {}

    /** Returns whether an entry's name begins with a dot, on every system, or the file system marks it as hidden. */
    public static boolean isHidden(Path entry) throws IOException {
        return name(entry).startsWith(".") || (Files.exists(entry) && Files.isHidden(entry));
    }

    static String name(Path path) {
        Path name = path.getFileName();
        return name == null ? "files" : name.toString();
    }

    /**
     * Lists the contents of a folder, which may itself be hidden or a link. It blocks on the disk.
     *
     * @param excluded an existing folder to ignore, such as the one to which the caller writes
     */
    public static FolderTree inside(Path folder, FolderWalk rules, @Nullable Path excluded) throws IOException {
        Walker walker = new Walker(rules, excluded);
        Path real = folder.toRealPath();
        walker.roots.add(real);
        walker.listed.put(real, ".");
        walker.addContents("", folder, real);
        return walker.finish();
    }

    /** Lists files and folders as the entries of one folder. Each may itself be hidden or a link. */
    static FolderTree of(Collection<Path> paths, FolderWalk rules) throws IOException {
        Walker walker = new Walker(rules, null);
        for (Path path : paths) {
            Path real = path.toRealPath();
            walker.roots.add(real);
            walker.add("", path, real);
        }
        return walker.finish();
    }

    /** A link whose treatment depends on what else is listed. */
    private record PendingLink(String parent, Path named, Path link) {}

    /** The state of one walk. A parent is the path of a listed folder with a final slash, or empty for the top folder. */
    private static final class Walker {
        final List<Path> roots = new ArrayList<>();
        /** The path in the listing of each local file, folder and link. */
        final Map<Path, String> listed = new HashMap<>();

        private final Map<String, Item> items = new TreeMap<>();
        private final Deque<PendingLink> links = new ArrayDeque<>();
        /** The local path of each link that is listed as a link, by its path in the listing. */
        private final Map<String, Path> keptLinks = new HashMap<>();

        private final List<String> hidden = new ArrayList<>();
        private final List<String> omissions = new ArrayList<>();

        private final FolderWalk rules;
        private final @Nullable Path excluded;

        Walker(FolderWalk rules, @Nullable Path excluded) {
            this.rules = rules;
            this.excluded = excluded;
        }

        void addContents(String parent, Path named, Path folder) throws IOException {
            List<Path> entries = new ArrayList<>();
            try (DirectoryStream<Path> all = Files.newDirectoryStream(folder)) {
                all.forEach(entries::add);
            } catch (DirectoryIteratorException e) {
                throw Objects.requireNonNull(e.getCause());
            }
            entries.sort(null);
            for (Path entry : entries) {
                try {
                    if (!rules.includesHidden() && isHidden(entry)) {
                        hidden.add(parent + name(entry));
                    } else {
                        add(parent, named.resolve(entry.getFileName()), entry);
                    }
                } catch (IOException e) {
                    skipOrThrow(parent + name(entry), e);
                }
            }
        }

        private void skipOrThrow(String path, IOException problem) throws IOException {
            if (!rules.skipsUnreadable()) {
                throw problem;
            }
            omit(path, FileProblems.text(problem));
        }

        private void omit(String path, String reason) {
            omissions.add(path + " (" + reason + ")");
        }

        void add(String parent, Path named, Path local) throws IOException {
            BasicFileAttributes attributes =
                    Files.readAttributes(local, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            // Windows reports a junction as a folder that is also "other".
            if (attributes.isSymbolicLink()
                    || (attributes.isDirectory()
                            && attributes.isOther()
                            && !local.toRealPath().equals(local))) {
                links.add(new PendingLink(parent, named, local));
            } else if (attributes.isDirectory()) {
                if (excluded == null || !Files.isSameFile(local, excluded)) {
                    addContents(put(parent, named, local, attributes) + "/", named, local);
                }
            } else if (!attributes.isRegularFile()) {
                omit(parent + name(named), "neither a file nor a folder");
            } else if (Files.isReadable(local)) {
                put(parent, named, local, attributes);
            } else if (rules.skipsUnreadable()) {
                omit(parent + name(named), "permission denied");
            } else {
                throw LocalContents.unreadable(named);
            }
        }

        private String put(String parent, Path named, Path real, BasicFileAttributes attributes) {
            String path = parent + name(named);
            // Undecodable bytes can make two names equal.
            for (int number = 2; items.containsKey(path); number++) {
                path = parent + SafeNames.numbered(name(named), attributes.isDirectory(), number, Integer.MAX_VALUE);
            }
            items.put(path, new Item(path, named, real, attributes, ""));
            listed.putIfAbsent(real, path);
            return path;
        }

        /** A followed link lists its target, so a later link to the same target stays a link, and a cycle ends. */
        private void addLink(PendingLink pending) throws IOException {
            String path = pending.parent() + name(pending.named());
            if (!Files.exists(pending.link())) {
                omit(path, "a link whose target does not exist");
                return;
            }
            Path real = pending.link().toRealPath();
            if (listed.containsKey(real)) {
                BasicFileAttributes attributes = Files.readAttributes(real, BasicFileAttributes.class);
                String own = put(pending.parent(), pending.named(), real, attributes);
                listed.putIfAbsent(pending.link(), own);
                keptLinks.put(own, pending.link());
            } else if (roots.stream().anyMatch(real::startsWith)) {
                omit(path, "a link to an entry that is left out");
            } else if (rules.followsLinks()) {
                add(pending.parent(), pending.named(), real);
            } else {
                omit(path, "a link that leads out of the folder");
            }
        }

        /** Returns the entry that a link names directly if it is listed, so that a chain of links is preserved. */
        private String target(Path link, Path real) throws IOException {
            String last = Objects.requireNonNull(listed.get(real));
            if (!Files.isSymbolicLink(link)) {
                return last;
            }
            Path next = link.resolveSibling(Files.readSymbolicLink(link));
            Path folder = next.getParent();
            return folder == null
                    ? last
                    : listed.getOrDefault(folder.toRealPath().resolve(next.getFileName()), last);
        }

        FolderTree finish() throws IOException {
            for (PendingLink link = links.poll(); link != null; link = links.poll()) {
                try {
                    addLink(link);
                } catch (IOException e) {
                    skipOrThrow(link.parent() + name(link.named()), e);
                }
            }
            List<Item> all = new ArrayList<>();
            for (Item item : items.values()) {
                Path link = keptLinks.get(item.path());
                all.add(
                        link == null
                                ? item
                                : new Item(
                                        item.path(),
                                        item.named(),
                                        item.real(),
                                        item.attributes(),
                                        target(link, item.real())));
            }
            return new FolderTree(List.copyOf(all), List.copyOf(hidden), List.copyOf(omissions));
        }
    }
}
