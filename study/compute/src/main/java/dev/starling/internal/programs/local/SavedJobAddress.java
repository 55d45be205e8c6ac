package dev.starling.internal.programs.local;

import dev.starling.core.Bytes;
import dev.starling.identity.Identity;
import dev.starling.internal.store.disk.StagedFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The identity and port of an unfinished job, so that its volunteers can reconnect and deliver their results. They are
 * stored in the result folder until the job ends.
 *
 * @param identity the identity generated for this job, or null
 * @param port the port, or 0 for any
 */
public record SavedJobAddress(@Nullable Identity identity, int port) {
    private static final String FILE = ".starling-compute-peer";
    private static final Pattern FORM = Pattern.compile("([0-9]{1,5})(?: ([0-9a-f]{64}))?");
    private static final int PORT_MAX = 65_535;

    /** Reads the values of an earlier run. Without one, returns no identity and port 0. */
    public static SavedJobAddress read(Path folder) throws IOException {
        Path file = folder.resolve(FILE);
        if (Files.notExists(file)) {
            return new SavedJobAddress(null, 0);
        }
        Matcher stored =
                FORM.matcher(Files.readString(file, StandardCharsets.ISO_8859_1).strip());
        if (!stored.matches() || Integer.parseInt(stored.group(1)) > PORT_MAX) {
            throw new IOException(
                    FILE + " is damaged: delete it and run the job again; the job then has a new address, which"
                            + " its volunteers need");
        }
        String seed = stored.group(2);
        return new SavedJobAddress(
                seed == null ? null : Identity.ofSeed(Bytes.fromHex(seed)), Integer.parseInt(stored.group(1)));
    }

    /** Returns whether an earlier run used an identity that is stored elsewhere, such as the profile's. */
    public boolean hadLastingIdentity() {
        return identity == null && port != 0;
    }

    public void write(Path folder) throws IOException {
        String text = port + (identity == null ? "" : " " + identity.seed().hex()) + "\n";
        StagedFile.replace(folder.resolve(FILE), text.getBytes(StandardCharsets.UTF_8), StagedFile.Access.OWNER_ONLY);
    }

    public static void delete(Path folder) throws IOException {
        Files.deleteIfExists(folder.resolve(FILE));
    }
}
