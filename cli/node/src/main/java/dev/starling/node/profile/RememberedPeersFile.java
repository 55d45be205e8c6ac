package dev.starling.node.profile;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import dev.starling.encoding.Multiaddr;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.disk.StagedFile;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * The addresses at which the profile's commands have last reached a network, one on each line. Each bootstrap list has its own file, so
 * that a command never joins the network of another. The addresses are only a fallback, so damage is ignored.
 */
public final class RememberedPeersFile {
    private static final long BYTES_MAX = 1 << 20;

    private final UserFolders folders;
    private final Path folder;
    private final Path file;

    public RememberedPeersFile(UserFolders folders, List<Multiaddr> bootstrap) {
        this(folders, nameOf(bootstrap));
    }

    private RememberedPeersFile(UserFolders folders, String name) {
        this.folders = folders;
        folder = folders.data().resolve("bootstrap.d");
        file = folder.resolve(name);
    }

    private static String nameOf(List<Multiaddr> bootstrap) {
        String list = bootstrap.stream().map(Multiaddr::toString).sorted().collect(joining(" "));
        return HexFormat.of().formatHex(Hashes.sha256(list.getBytes(UTF_8)), 0, 8);
    }

    /** Returns the file with the addresses of the contacts, which are the same in every network. */
    public static RememberedPeersFile ofContacts(UserFolders folders) {
        return new RememberedPeersFile(folders, "contacts");
    }

    /** Returns the addresses before the first damaged one. */
    public List<Multiaddr> read() {
        List<Multiaddr> addresses = new ArrayList<>();
        try {
            if (Files.size(file) <= BYTES_MAX) {
                Files.readAllLines(file).forEach(line -> addresses.add(Multiaddr.parse(line)));
            }
        } catch (IOException | IllegalArgumentException missingOrDamaged) {
            // The next write replaces the file.
        }
        // Without a peer id, any program at the address would be accepted.
        return addresses.stream()
                .filter(address -> address.peerId().isPresent())
                .toList();
    }

    /** Replaces the file, or throws with {@code STORAGE}. */
    public void write(List<Multiaddr> addresses) {
        String text = addresses.stream().map(address -> address + "\n").collect(joining());
        folders.create(folder);
        try {
            StagedFile.replace(file, text.getBytes(UTF_8), StagedFile.Access.OWNER_ONLY);
        } catch (IOException e) {
            throw new PeerException(
                    PeerException.Code.STORAGE, "cannot write " + file + ": " + FileProblems.text(e), e);
        }
    }
}
