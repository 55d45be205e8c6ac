package dev.starling.node.profile;

import dev.starling.encoding.PeerId;
import dev.starling.internal.host.platform.Platform;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.disk.FileSync;
import dev.starling.internal.store.disk.HomeFolder;
import dev.starling.internal.store.disk.OwnerOnly;
import dev.starling.internal.store.disk.StagedFile;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The folders of a user's profile. The private key is kept apart from the configuration, which people synchronize
 * between machines.
 *
 * @param config holds the configuration and the contacts
 * @param data holds the identity and the records of running commands
 */
public record UserFolders(Path config, Path data) {
    /** Names one folder for everything, instead of the platform's folders. */
    public static final String HOME_VARIABLE = "STARLING_HOME";

    private static final String IDENTITY = "identity.key";

    /** The content of {@code identity.id} in a profile that has never had a key. */
    private static final String NO_IDENTITY = "none";

    /** Returns the folders, or empty if the environment names no home folder. */
    public static Optional<UserFolders> of(Map<String, String> environment) {
        try {
            return of(environment, Platform.current());
        } catch (InvalidPathException e) {
            // The locale cannot encode the folder's name, so init cannot have used it either.
            return Optional.empty();
        }
    }

    public static Optional<UserFolders> of(Map<String, String> environment, Platform platform) {
        String own = environment.getOrDefault(HOME_VARIABLE, "");
        if (!own.isEmpty()) {
            // Earlier releases took ~ literally. A profile that they created stays in use, with its identity and its
            // restrictions.
            Path literal = Path.of(own);
            Path folder = (Files.exists(literal.resolve(IDENTITY)) ? literal : HomeFolder.expand(own, environment))
                    .toAbsolutePath();
            return Optional.of(new UserFolders(folder, folder));
        }
        Optional<Path> config = HomeFolder.locate(environment, "XDG_CONFIG_HOME", platform.configFolder());
        Optional<Path> data = HomeFolder.locate(environment, "XDG_DATA_HOME", platform.dataFolder());
        return config.flatMap(first -> data.map(second -> new UserFolders(first, second)));
    }

    /** Returns the folders for writing, or throws with {@code STORAGE} if there is no home folder or {@link #owned} fails. */
    public static UserFolders required(Map<String, String> environment) {
        String own = environment.getOrDefault(HOME_VARIABLE, "");
        try {
            if (!own.isEmpty() && of(environment).isEmpty()) {
                HomeFolder.expand(own, environment);
            }
        } catch (InvalidPathException e) {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    HOME_VARIABLE + ": \"" + own + "\" is not a valid path: " + e.getReason(),
                    e);
        }
        return of(environment)
                .map(UserFolders::owned)
                .orElseThrow(() -> new PeerException(
                        PeerException.Code.STORAGE,
                        "there is no folder for the profile (your identity, contacts and configuration),"
                                + " because HOME is not set or the locale cannot encode it; set HOME or "
                                + HOME_VARIABLE));
    }

    /** Returns these folders, or throws with {@code STORAGE} if this process runs as root and they are another user's. */
    public UserFolders owned() {
        ProfileOwner.requireNoSudo(this);
        return this;
    }

    /** Describes each entry of the data folder that is unusable because it belongs to another user. */
    public List<String> foreignFiles() {
        try (Stream<Path> entries = Files.list(data)) {
            return entries.sorted()
                    .filter(Files::exists)
                    .flatMap(entry -> ProfileOwner.obstacle(entry).stream())
                    .toList();
        } catch (IOException | UncheckedIOException missingOrUnreadable) {
            return Files.exists(data) ? ProfileOwner.obstacle(data).stream().toList() : List.of();
        }
    }

    public Path configFile() {
        return config.resolve("config.toml");
    }

    public Path contactsFile() {
        return config.resolve("contacts.toml");
    }

    public Path identityFile() {
        return data.resolve(IDENTITY);
    }

    public Path running() {
        return data.resolve("running.d");
    }

    /** Returns whether {@code init} has created an identity. A broken link or a lost key counts, so that it is reported and not replaced. */
    public boolean hasIdentity() {
        return ProfileFiles.mayExist(identityFile()) || hadIdentity();
    }

    /** Returns whether other files show that the profile has used a key. A profile of an earlier release has no record of it. */
    public boolean hadIdentity() {
        if (Files.exists(new FleetFile(this).path())) {
            return true;
        }
        if (Files.exists(peerIdFile())) {
            return !recordedIdentity().equals(Optional.of(NO_IDENTITY));
        }
        boolean initHasRun = Files.exists(running().resolve("identity.lock")) && Files.exists(configFile());
        return initHasRun
                || Stream.of(
                                contactsFile(),
                                data.resolve("up.applied"),
                                data.resolve("bootstrap.d"),
                                running().resolve("last-seen"))
                        .anyMatch(Files::exists);
    }

    /** Notes that a profile has never had a key, if that is so, before it gets content that would suggest a lost one. */
    public void recordMissingIdentity() {
        if (hasIdentity() || Files.exists(peerIdFile())) {
            return;
        }
        create(data);
        try {
            StagedFile.create(
                    peerIdFile(), (NO_IDENTITY + "\n").getBytes(StandardCharsets.UTF_8), StagedFile.Access.OWNER_ONLY);
        } catch (FileAlreadyExistsException concurrentCommand) {
            // That command's record is at least as recent.
        } catch (IOException e) {
            throw new PeerException(
                    PeerException.Code.STORAGE, "cannot write " + peerIdFile() + ": " + FileProblems.text(e), e);
        }
    }

    private Path peerIdFile() {
        return data.resolve("identity.id");
    }

    /** Notes the key's peer id, by which the loss of the key is noticed. A read-only profile stays as it is. */
    public void recordIdentity(PeerId id) {
        try {
            if (!recordedIdentity().equals(Optional.of(id.toString()))) {
                StagedFile.replace(
                        peerIdFile(), (id + "\n").getBytes(StandardCharsets.UTF_8), StagedFile.Access.OWNER_ONLY);
            }
        } catch (IOException readOnly) {
            // The key itself is usable, and the next command tries again.
        }
    }

    private Optional<String> recordedIdentity() {
        try {
            return Optional.of(
                    Files.readString(peerIdFile(), StandardCharsets.ISO_8859_1).strip());
        } catch (IOException missing) {
            return Optional.empty();
        }
    }

    /** Returns the failure for a profile whose key is missing or empty. */
    public PeerException lostIdentity() {
        return new PeerException(
                PeerException.Code.STORAGE,
                "the key " + identityFile() + " is lost, but other peers may know this machine"
                        + recordedIdentity()
                                .filter(id -> id.matches("\\w{1,100}") && !id.equals(NO_IDENTITY))
                                .map(id -> " as " + id)
                                .orElse("")
                        + "; restore it from a backup, or run 'starling init --new-identity' and then pair or join again");
    }

    /** Runs a short change while no other process changes the named part of the profile. */
    public void whileLocked(String part, Runnable change) {
        try (LockFile _ = lock(part)) {
            change.run();
        }
    }

    LockFile lock(String part) {
        create(running());
        return LockFile.lock(running().resolve(part + ".lock"));
    }

    /** Creates a folder that only its owner can use, unless it exists. It first checks the profile like {@link #owned}. */
    public void create(Path folder) {
        ProfileOwner.requireNoSudo(this);
        try {
            // Each command asks for this folder, whose content need not outlast a power cut.
            if (folder.equals(running()) && Files.isDirectory(folder)) {
                return;
            }
            FileSync.createFolders(folder, OwnerOnly.folder(folder));
        } catch (IOException e) {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    "cannot create the folder " + folder + ": " + FileProblems.text(e) + " (" + HOME_VARIABLE
                            + " names the folder; set it to a writable one)",
                    e);
        }
    }
}
