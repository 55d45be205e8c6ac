package dev.starling.node.profile;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.starling.core.Bytes;
import dev.starling.encoding.Multibase;
import dev.starling.identity.Hashes;
import dev.starling.net.FileProblems;
import dev.starling.net.disk.FileTrees;
import dev.starling.net.disk.StagedFile;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The folder in a user's profile for one name of a room, a group or a job. Its file {@code name} holds the name, and its file
 * {@code secret} holds the secret that the name stands for, in the form that {@code --secret-file} reads. Neither file is ever replaced,
 * so several processes may use the folder at once. Every failure is a {@link PeerException} with {@code STORAGE}.
 */
public record NameFolder(UserFolders profile, Kind kind, String name) {
    /** What the name refers to. A room and a group of the same name have different secrets. */
    public enum Kind {
        ROOM,
        GROUP,
        JOB;

        public String noun() {
            return name().toLowerCase(Locale.ROOT);
        }

        Path folderIn(UserFolders profile) {
            return profile.data().resolve(noun() + "s.d");
        }
    }

    private static final int SECRET_BYTES = 16;
    private static final Pattern GENERATED = Pattern.compile("[a-z2-7]{26}");
    private static final int READABLE_CHARS_MAX = 24;
    private static final int HASH_BYTES = 12;

    /** Returns a new secret of 128 bits, which needs no quoting in a URL or a shell. */
    public static String newSecret(RandomGenerator random) {
        byte[] bytes = new byte[SECRET_BYTES];
        random.nextBytes(bytes);
        return Multibase.BASE32.encodeDigits(Bytes.wrap(bytes));
    }

    /** Returns whether a secret has the form of those from {@link #newSecret}. */
    public static boolean isGenerated(String secret) {
        return GENERATED.matcher(secret).matches();
    }

    /** Returns the folders that exist, ordered by their file names. */
    public static List<NameFolder> list(UserFolders profile, Kind kind) {
        Path parent = kind.folderIn(profile);
        List<NameFolder> found = new ArrayList<>();
        try (Stream<Path> entries = FileTrees.exists(parent) ? Files.list(parent) : Stream.empty()) {
            for (Path file :
                    entries.sorted().map(entry -> entry.resolve("name")).toList()) {
                if (Files.isRegularFile(file)) {
                    found.add(new NameFolder(profile, kind, new String(Files.readAllBytes(file), UTF_8)));
                }
            }
        } catch (IOException e) {
            throw failure("read", parent, e);
        }
        return found;
    }

    /** Returns the folder. Its name ends in a hash, because a name may be long, or differ from another only in its case. */
    public Path path() {
        String readable = name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "_");
        return kind.folderIn(profile)
                .resolve(readable.substring(0, Math.min(readable.length(), READABLE_CHARS_MAX)) + "-" + hash(name));
    }

    /** Returns a file name that identifies the text. */
    static String hash(String text) {
        return HexFormat.of().formatHex(Hashes.sha256(text.getBytes(UTF_8)), 0, HASH_BYTES);
    }

    public Path secretFile() {
        return path().resolve("secret");
    }

    /** Returns the stored secret. A damaged one is refused, because any other secret would select another room, group or job. */
    public Optional<String> secret() {
        if (!ProfileFiles.mayExist(secretFile())) {
            return Optional.empty();
        }
        String secret;
        try {
            secret = new String(Files.readAllBytes(secretFile()), UTF_8).strip();
        } catch (IOException e) {
            throw failure("read", secretFile(), e);
        }
        if (!isGenerated(secret)) {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    "the secret of the " + kind.noun() + " in " + secretFile() + " is damaged; restore it from a backup"
                            + " or an invitation, or delete the file to start a new " + kind.noun());
        }
        return Optional.of(secret);
    }

    /** Stores a generated secret durably unless the name has one, and returns the one that the name has afterwards. */
    public String secretOr(String offered) {
        return secret().orElseGet(() -> {
            create();
            createFile(secretFile(), offered + "\n");
            return secret().orElseThrow();
        });
    }

    /** Creates the folder unless it exists. */
    public void create() {
        profile.create(path());
        createFile(path().resolve("name"), name);
    }

    private static void createFile(Path file, String content) {
        try {
            if (!FileTrees.exists(file)) {
                StagedFile.create(file, content.getBytes(UTF_8), StagedFile.Access.OWNER_ONLY);
            }
        } catch (FileAlreadyExistsException createdMeanwhile) {
            // Another process was faster, and its content counts.
        } catch (IOException e) {
            throw failure("write", file, e);
        }
    }

    static PeerException failure(String action, Path path, IOException cause) {
        return new PeerException(
                PeerException.Code.STORAGE, "cannot " + action + " " + path + ": " + FileProblems.text(cause), cause);
    }
}
