package dev.starling.node.profile;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.starling.core.Bytes;
import dev.starling.encoding.Multibase;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.core.crypto.StretchedKeys;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.disk.FileTrees;
import dev.starling.internal.store.disk.StagedFile;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The folder in a profile or a state folder for one name of a room, a group or a job. Its file {@code name} holds the name. Each file
 * whose name begins with {@code secret} holds a generated secret, in the form that {@code --secret-file} reads. Empty files whose names begin
 * with {@code id-} remember the results of {@link #secretName(String)}. No file is ever replaced,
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
    private static final Pattern SECRET_FILE = Pattern.compile("secret(-[0-9a-f]+)?");
    private static final String ID_FILE = "id-";
    private static final int READABLE_CHARS_MAX = 24;
    private static final int HASH_BYTES = 12;
    static final int ID_CHARS = 8;

    /** Returns a new secret of 128 bits, which needs no quoting in a URL or a shell. */
    public static String newSecret(RandomGenerator random) {
        byte[] bytes = new byte[SECRET_BYTES];
        random.nextBytes(bytes);
        return Multibase.BASE32.encodeDigits(Bytes.wrap(bytes));
    }

    /** Names that differ only in the composition of accents share a folder. One from a release that did not compose them stays in use. */
    public NameFolder {
        String composed = Normalizer.normalize(name, Normalizer.Form.NFC);
        String decomposed = Normalizer.normalize(name, Normalizer.Form.NFD);
        if (!composed.equals(decomposed) || !composed.equals(name)) {
            name = Stream.of(name, composed, decomposed)
                    .filter(spelling -> Files.isDirectory(path(profile, kind, spelling)))
                    .findFirst()
                    .orElse(composed);
        }
    }

    /** Returns whether a name looks like this folder's. */
    public boolean isNamed(String other) {
        return Normalizer.normalize(name, Normalizer.Form.NFC).equals(Normalizer.normalize(other, Normalizer.Form.NFC));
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
        return path(profile, kind, name);
    }

    private static Path path(UserFolders profile, Kind kind, String name) {
        String readable = name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "_");
        return kind.folderIn(profile)
                .resolve(readable.substring(0, Math.min(readable.length(), READABLE_CHARS_MAX)) + "-" + hash(name));
    }

    /** Returns a file name that identifies the text. */
    static String hash(String text) {
        return HexFormat.of().formatHex(Hashes.sha256(text.getBytes(UTF_8)), 0, HASH_BYTES);
    }

    /** Returns a file name that identifies a name with its secret, and does not help to guess that. */
    static String secretName(String name, String secret) {
        return hash(StretchedKeys.derive(secret, "starling file name\n" + name).hex());
    }

    /**
     * Like {@link #secretName(String, String)}, but remembers the result, because a list would otherwise stretch a secret for each line.
     * It does so only for a secret that the folder holds anyway, because a plain hash would help to guess a password.
     */
    String secretName(String secret) {
        String prefix = ID_FILE + hash(secret) + "-";
        List<Path> known = files(Pattern.compile(prefix + "[0-9a-f]{" + 2 * HASH_BYTES + "}"));
        if (!known.isEmpty()) {
            return String.valueOf(known.getFirst().getFileName()).substring(prefix.length());
        }
        String derived = secretName(name, secret);
        try {
            if (secret.equals(name)
                    || secretFiles().stream().map(NameFolder::content).anyMatch(secret::equals)) {
                createFile(path().resolve(prefix + derived), "");
            }
        } catch (PeerException readOnlyOrFull) {
            // The next call derives it again.
        }
        return derived;
    }

    /** Returns the files of the secrets, oldest first. There are several if the user has accepted an invitation for a name in use. */
    public List<Path> secretFiles() {
        return files(SECRET_FILE).stream()
                .sorted(Comparator.comparingLong((Path file) -> file.toFile().lastModified())
                        .thenComparing(Comparator.naturalOrder()))
                .toList();
    }

    private List<Path> files(Pattern names) {
        try (Stream<Path> entries = FileTrees.exists(path()) ? Files.list(path()) : Stream.empty()) {
            return entries.filter(file ->
                            names.matcher(String.valueOf(file.getFileName())).matches())
                    .toList();
        } catch (IOException e) {
            throw failure("read", path(), e);
        }
    }

    static String content(Path secretFile) {
        try {
            return new String(Files.readAllBytes(secretFile), UTF_8).strip();
        } catch (IOException e) {
            throw failure("read", secretFile, e);
        }
    }

    /** Deletes files of secrets. After the last one, the next use of the name generates a new secret. */
    void forget(List<Path> files) throws IOException {
        if (!files.isEmpty() && files.containsAll(secretFiles())) {
            Files.deleteIfExists(marker());
        }
        for (Path file : files) {
            Files.deleteIfExists(file);
        }
        for (Path file : files(Pattern.compile(ID_FILE + ".*"))) {
            Files.deleteIfExists(file);
        }
    }

    /** A damaged secret is refused, because any other would select another room, group or job. */
    private String read(Path file) {
        String secret = content(file);
        if (!isGenerated(secret)) {
            throw refusal("the secret in " + file + " is damaged; restore it from a backup or an invitation");
        }
        return secret;
    }

    /**
     * Returns the secret of the name. The first call stores the offered one durably. It fails if the secret is lost, and also if there are
     * several, because a wrong guess would send the user's messages to other people.
     */
    public String secretOr(String offered) {
        if (!hasHadSecret()) {
            store(path().resolve("secret"), offered);
        }
        List<Path> files = secretFiles();
        if (files.isEmpty()) {
            throw refusal("the secret in " + path() + " is missing; restore it, join with an invitation, or delete that"
                    + " folder to start a new " + kind.noun());
        } else if (files.size() > 1) {
            String start = "there are " + files.size() + " " + kind.noun() + "s of this name, whose ";
            throw refusal(
                    kind == Kind.JOB
                            ? start + "secrets are, from the oldest to the newest, in " + files
                                    + "; delete the files of those that you have left"
                            : start + "ids and secrets are, from the oldest to the newest, "
                                    + files.stream()
                                            .map(file -> idOf(file) + " in " + file)
                                            .toList()
                                    + "; delete those that you have left with "
                                    + (kind == Kind.ROOM
                                            ? "'starling rooms --delete NAME --id ID'"
                                            : "'starling groups --delete NAME --id ID'"));
        }
        return read(files.getFirst());
    }

    /** Returns the id that tells a secret from the others of this name, and does not help to guess it. */
    public String idOf(Path secretFile) {
        return secretName(content(secretFile)).substring(0, ID_CHARS);
    }

    public boolean hasHadSecret() {
        return !secretFiles().isEmpty() || ProfileFiles.mayExist(marker());
    }

    /** Stores the secret of an invitation, and returns whether it is the name's only one. */
    public boolean remember(String secret) {
        if (secretFiles().stream().map(this::read).noneMatch(secret::equals)) {
            store(path().resolve("secret-" + hash(secret)), secret);
        }
        return secretFiles().size() == 1;
    }

    private void store(Path file, String secret) {
        create();
        createFile(file, secret + "\n");
        createFile(marker(), "");
        if (kind != Kind.JOB) {
            var _ = secretName(secret);
        }
    }

    /** Returns the file that tells a lost secret from one that was never generated. */
    private Path marker() {
        return path().resolve("private");
    }

    private static PeerException refusal(String message) {
        return new PeerException(PeerException.Code.STORAGE, message);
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
