package dev.starling.internal.store.state;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.internal.host.store.AtomicFile;
import dev.starling.internal.host.store.LogFolder;
import dev.starling.internal.srp.SrpState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The known SRP peers and the join counter, in a text format:
 *
 * <pre>
 *   starling peers 1
 *   clock 17
 *   peer 6f1c… 192.0.2.7:9001 31 indexed
 *   peer 03aa… [2001:db8::7]:4001 7
 *   crc32c 1b2c3d4e
 * </pre>
 *
 * <p>The checksum covers all preceding lines. The file is replaced atomically (see {@link AtomicFile}).
 */
public final class PeersFile {
    public static final String NAME = "peers";
    private static final String HEAD = "starling peers 1";
    private static final int BYTES_MAX = 4 << 20;

    /** The file's content. */
    public record Content(List<SrpState.KnownPeer> peers, long clock) {
        public static final Content EMPTY = new Content(List.of(), 0);

        public Content {
            peers = List.copyOf(peers);
        }
    }

    private final AtomicFile file;

    PeersFile(LogFolder folder) {
        file = new AtomicFile(folder, NAME);
    }

    /** Reads the file. A damaged file is moved aside with a warning and treated as empty. */
    Content read(Consumer<? super String> warnings) throws IOException {
        byte[] bytes;
        try {
            bytes = file.read(BYTES_MAX);
        } catch (NoSuchFileException firstRun) {
            return Content.EMPTY;
        }
        try {
            return decode(bytes);
        } catch (AtomicFile.CorruptFileException damaged) {
            warnings.accept("the list of known peers, " + file.path() + ", cannot be used (" + damaged.getMessage()
                    + "); " + file.moveAside()
                    + ". Continuing without it; new peers are found through the bootstrap peers.");
            return Content.EMPTY;
        }
    }

    AtomicFile file() {
        return file;
    }

    void write(Content content) throws IOException {
        file.replace(encode(content));
    }

    public static byte[] encode(Content content) {
        StringBuilder text = new StringBuilder(HEAD).append('\n');
        text.append("clock ").append(content.clock()).append('\n');
        for (SrpState.KnownPeer peer : content.peers()) {
            text.append("peer ")
                    .append(peer.peerId().hex())
                    .append(' ')
                    .append(peer.endpoint())
                    .append(' ')
                    .append(peer.natBits())
                    .append(peer.indexed() ? " indexed\n" : "\n");
        }
        byte[] bytes = text.toString().getBytes(StandardCharsets.US_ASCII);
        return Bytes.concat(Bytes.wrap(bytes), Bytes.wrap(AtomicFile.checksumLine(bytes, bytes.length)))
                .backingArray();
    }

    public static Content decode(byte[] bytes) throws AtomicFile.CorruptFileException {
        // ISO-8859-1 maps every byte to one character, so offsets in the text equal offsets in the file.
        String text = new String(bytes, StandardCharsets.ISO_8859_1);
        if (!text.startsWith(HEAD + "\n")) {
            throw new AtomicFile.CorruptFileException(
                    "it does not begin with \"" + HEAD + "\": damaged, or of another version");
        }
        int check = AtomicFile.verifiedLength(bytes);
        List<SrpState.KnownPeer> peers = new ArrayList<>();
        long clock = 0;
        for (String line : text.substring(HEAD.length() + 1, check).split("\n", -1)) {
            try {
                String[] words = line.split(" ", -1);
                switch (words[0]) {
                    case "clock" -> clock = Long.parseLong(words[1]);
                    case "peer" -> peers.add(peer(words));
                    case "" -> {}
                    default -> throw new AtomicFile.CorruptFileException("unknown line \"" + words[0] + "\"");
                }
            } catch (IllegalArgumentException | ArrayIndexOutOfBoundsException e) {
                throw new AtomicFile.CorruptFileException("malformed line");
            }
        }
        return new Content(peers, clock);
    }

    private static SrpState.KnownPeer peer(String[] words) {
        return new SrpState.KnownPeer(
                Bytes.fromHex(words[1]),
                Endpoint.parse(words[2]),
                Integer.parseInt(words[3]),
                words.length > 4 && words[4].equals("indexed"));
    }
}
