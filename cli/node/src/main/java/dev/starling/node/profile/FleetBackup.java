package dev.starling.node.profile;

import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.KeyFormat;
import dev.starling.internal.store.disk.StagedFile;
import dev.starling.node.fleet.Member;
import dev.starling.node.fleet.Membership;
import dev.starling.peer.PeerException;
import dev.starling.reach.Ticket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The fleet key's file. Its comments name members, so that a copy suffices to find the fleet again. Earlier releases skip them.
 *
 * <p>It has the format of {@code identity.key}, with a comment {@code # member TICKET} for up to 24 members.
 */
public final class FleetBackup {
    private static final String MEMBER = "# member ";

    /** This many of the longest tickets fit into a key file. */
    private static final int MEMBERS_MAX = 24;

    private static final int TICKET_CHARS_MAX = 2048;

    private FleetBackup() {}

    /** Writes the key and the members, or throws with {@code STORAGE}. */
    public static void write(Path file, Identity key, Membership fleet) {
        String members = fleet.members().stream()
                .limit(MEMBERS_MAX)
                .map(member -> MEMBER + withSeeds(member, fleet) + "\n")
                .collect(Collectors.joining());
        TomlFile.write(
                file,
                new String(KeyFormat.IDENTITY.encode(key), StandardCharsets.US_ASCII) + members,
                StagedFile.Access.OWNER_ONLY);
    }

    private static Ticket withSeeds(Member member, Membership fleet) {
        Ticket current = Ticket.of(
                member.id(), member.ticket().addresses(), fleet.seeds().current());
        return fleet.seeds().current().isEmpty() || current.toString().length() > TICKET_CHARS_MAX
                ? member.ticket()
                : current;
    }

    /** Returns the members that a key file names. A file of an earlier release names none. */
    public static List<Ticket> members(Path file) {
        return new String(TomlFile.bytesOf(file), StandardCharsets.UTF_8)
                .lines()
                .map(String::strip)
                .filter(line -> line.startsWith(MEMBER))
                .<Ticket>mapMulti((line, tickets) -> {
                    try {
                        tickets.accept(Ticket.parse(line.substring(MEMBER.length())));
                    } catch (PeerException damaged) {
                        // Any other member serves as well, and the caller reports it if none remains.
                    }
                })
                .toList();
    }
}
