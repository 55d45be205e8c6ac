package dev.starling.cli.profile;

import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Map;
import java.util.function.Consumer;

/** The contacts of a long-running command, which are read again when their file changes. */
public final class WatchedContacts {
    private final Map<String, String> environment;
    private final Consumer<String> problems;
    private volatile Contacts last = Contacts.read(Map.of());
    private String version = "";

    public WatchedContacts(Map<String, String> environment, Consumer<String> problems) {
        this.environment = environment;
        this.problems = problems;
    }

    /** Returns the result of the last call of {@link #current}. May be called from any thread. */
    public Contacts last() {
        return last;
    }

    /** Returns the file's contacts. If it has become invalid, this reports it once and returns the earlier ones. */
    public Contacts current() {
        String now = UserFolders.of(environment)
                .map(folders -> version(folders.contactsFile()))
                .orElse("");
        if (!now.equals(version)) {
            version = now;
            try {
                last = Contacts.read(environment);
            } catch (PeerException e) {
                problems.accept(e.getMessage() + "; the earlier contacts stay in use until this is corrected");
            }
        }
        return last;
    }

    private static String version(Path file) {
        try {
            BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
            return attributes.fileKey() + " " + attributes.lastModifiedTime() + " " + attributes.size();
        } catch (IOException missing) {
            return "";
        }
    }
}
