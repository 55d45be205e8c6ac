package dev.starling.internal.transfer.disk;

import dev.starling.peer.PeerException;
import dev.starling.transfer.Listing;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Maps the paths of a remote peer's listing to local paths. Every path stays inside the folder, is valid on the file system and belongs to
 * one entry. The result depends only on the listing and the {@link NameRules}, so a resumed download finds its files again.
 */
public final class LocalPaths {
    /** A file, link or folder under its local name. */
    private static class Node {
        final String name;

        Node(String name) {
            this.name = name;
        }
    }

    private static final class Link extends Node {
        Link(String name) {
            super(name);
        }
    }

    private static final class Folder extends Node {
        /** The children by their remote names. If a file and a folder have the same name, this holds the folder. */
        final Map<String, Node> children = new HashMap<>();

        final FolderNames names = new FolderNames();

        Folder(String name) {
            super(name);
        }
    }

    private final List<Listing.Entry> entries;
    private final Map<String, String> links;
    private final NameRules rules;
    private final Folder root = new Folder("");
    private final String[] paths;
    private final List<String> renames = new ArrayList<>();

    /**
     * Computes the local paths.
     *
     * @param links the target of each empty entry that is a symbolic link, by the entry's path
     * @throws PeerException with STORAGE for a path with an empty element, {@code .} or {@code ..}
     */
    public LocalPaths(Listing listing, Map<String, String> links, NameRules rules) {
        entries = listing.entries();
        this.links = links;
        this.rules = rules;
        paths = new String[listing.folder() ? entries.size() : 0];
        // Links come last, so that the files have the same names with and without them.
        for (boolean linksNow : new boolean[] {false, true}) {
            for (int entry = 0; entry < paths.length; entry++) {
                if (isLink(entry) == linksNow) {
                    paths[entry] = add(entries.get(entry), linksNow);
                }
            }
        }
    }

    /** Returns the layout for the file system of a folder, which is probed only if some file system would need a rename. */
    static LocalPaths in(Path folder, Listing listing, Map<String, String> links) {
        LocalPaths portable = new LocalPaths(listing, links, NameRules.STRICTEST);
        return portable.renames.isEmpty() ? portable : new LocalPaths(listing, links, NameRules.probe(folder));
    }

    private String add(Listing.Entry entry, boolean link) {
        String[] elements = entry.path().split("/", -1);
        StringBuilder local = new StringBuilder();
        Folder parent = root;
        int foreignEnd = -1;
        for (int depth = 0; depth < elements.length; depth++) {
            String element = elements[depth];
            if (element.isEmpty() || element.equals(".") || element.equals("..")) {
                throw new PeerException(
                        PeerException.Code.STORAGE,
                        "the sender lists the path \"" + entry.path()
                                + "\", which does not name a file in its folder, so the download was refused; ask the sender to check the names");
            }
            foreignEnd += 1 + element.length();
            local.append(depth == 0 ? "" : "/");
            boolean folder = entry.folder() || depth < elements.length - 1;
            if (folder && parent.children.get(element) instanceof Folder known) {
                local.append(known.name);
                parent = known;
                continue;
            }
            String name = parent.names.claim(element, folder, rules);
            local.append(name);
            if (!name.equals(element)) {
                renames.add(SafeNames.renamed(entry.path().substring(0, foreignEnd), local.toString()));
            }
            if (folder) {
                Folder made = new Folder(name);
                parent.children.put(element, made);
                parent = made;
            } else if (!links.isEmpty()) {
                parent.children.putIfAbsent(element, link ? new Link(name) : new Node(name));
            }
        }
        return entry.path().contentEquals(local) ? entry.path() : local.toString();
    }

    /** Returns the path of an entry, given the path of the listing's folder or single file. */
    public Path resolve(Path top, int entry) {
        return paths.length == 0 ? top : top.resolve(paths[entry]);
    }

    /** Returns a sentence for each file and folder whose name was changed. */
    public List<String> renames() {
        return List.copyOf(renames);
    }

    boolean isLink(int entry) {
        Listing.Entry one = entries.get(entry);
        return paths.length > 0 && !one.folder() && one.bytes() == 0 && links.containsKey(one.path());
    }

    /**
     * Returns the content for a symbolic link, or empty if its target is not part of the listing. BEP 47 makes the target relative to the top
     * folder; older torrents have it relative to the link's folder. The result has {@code ..} only at its beginning, where it passes through
     * real folders, so no chain of links leaves the top folder.
     */
    Optional<String> linkTarget(int entry) {
        String path = entries.get(entry).path();
        String target = links.getOrDefault(path, "");
        if (target.isEmpty() || target.startsWith("/")) {
            return Optional.empty();
        }
        return find(target)
                .or(() -> find(path.substring(0, path.lastIndexOf('/') + 1) + target))
                .map(found -> relative(paths[entry], found));
    }

    private static String relative(String link, List<String> target) {
        List<String> from = List.of(link.split("/", -1));
        int common = 0;
        while (common < from.size() - 1
                && common < target.size()
                && from.get(common).equals(target.get(common))) {
            common++;
        }
        String relative =
                "../".repeat(from.size() - 1 - common) + String.join("/", target.subList(common, target.size()));
        return relative.isEmpty() ? "." : relative;
    }

    /** Returns the local elements of a foreign path. Those after a link are not looked up. */
    private Optional<List<String>> find(String path) {
        List<String> elements = new ArrayList<>();
        for (String element : path.split("/", -1)) {
            if (element.equals("..")) {
                if (elements.isEmpty()) {
                    return Optional.empty();
                }
                elements.removeLast();
            } else if (!element.isEmpty() && !element.equals(".")) {
                elements.add(element);
            }
        }
        List<String> local = new ArrayList<>();
        Node at = root;
        for (String element : elements) {
            if (at instanceof Link) {
                local.add(SafeNames.element(element, rules));
                continue;
            }
            Node next = at instanceof Folder folder ? folder.children.get(element) : null;
            if (next == null) {
                return Optional.empty();
            }
            local.add(next.name);
            at = next;
        }
        return Optional.of(local);
    }
}
