package dev.starling.node.profile;

import dev.starling.encoding.PeerId;
import dev.starling.internal.core.text.Texts;
import dev.starling.internal.store.disk.StagedFile;
import dev.starling.node.fleet.FleetState;
import dev.starling.node.fleet.Member;
import dev.starling.peer.PeerException;
import dev.starling.reach.Ticket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The user's names for other peers, as they were when the file was read. Names are local, and their case is ignored. A damaged entry
 * names no peer, and does not affect the others. The members of the user's fleet are contacts too, and its removed machines are not.
 */
public final class Contacts {

    /** The part of a member's name that leaves room for a suffix. */
    private static final int STEM_CHARS_MAX = 31;

    private static final String HEADER =
            "# Starling's contacts: name = \"ticket\". See 'starling contacts --help'.\n\n";

    public static final Contacts NONE = new Contacts(new TreeMap<>(), Map.of());
    static final Contacts UNREADABLE = new Contacts(new TreeMap<>(), Map.of(), FleetState.NONE, /* readable= */ false);

    /** The contacts while the fleet's file is unreadable, when any peer may be a removed machine. */
    static final Contacts UNKNOWN_REMOVALS =
            new Contacts(new TreeMap<>(), Map.of(), FleetState.NONE, /* readable= */ false);

    private final SortedMap<String, Ticket> byName;
    private final Map<PeerId, String> names = new HashMap<>();

    /** The error message for each damaged entry, by its name. */
    private final Map<String, String> damaged;

    /** The entries of the contacts file. */
    private final SortedMap<String, Ticket> paired;

    private final FleetState fleet;
    private final boolean readable;

    private Contacts(SortedMap<String, Ticket> paired, Map<String, String> damaged) {
        this(paired, damaged, FleetState.NONE, /* readable= */ true);
    }

    private Contacts(
            SortedMap<String, Ticket> paired, Map<String, String> damaged, FleetState fleet, boolean readable) {
        this.readable = readable;
        this.paired = paired;
        this.damaged = damaged;
        this.fleet = fleet;
        SortedMap<String, Ticket> all = new TreeMap<>(paired);
        List<Member> members = fleet.others();
        members.forEach(member -> all.putIfAbsent(localName(member, members), member.ticket()));
        all.values().removeIf(ticket -> isRevoked(ticket.peerId()));
        byName = Collections.unmodifiableSortedMap(all);
        byName.forEach((name, ticket) -> names.putIfAbsent(ticket.peerId(), name));
    }

    /** A member never takes the name of another peer, because it would inherit that peer's access. */
    private String localName(Member member, List<Member> members) {
        String name = member.name();
        Ticket contact = paired.get(name);
        boolean taken = contact == null
                ? isDamaged(name) || members.stream().anyMatch(other -> other.hasName(name) && !other.equals(member))
                : !contact.peerId().equals(member.id());
        return taken ? uniqueName(member) : name;
    }

    private static String uniqueName(Member member) {
        String name = member.name();

        return name.substring(0, Math.min(name.length(), STEM_CHARS_MAX)) + "-" + Member.suffixOf(member.id());
    }

    /** Returns these contacts together with a fleet. */
    public Contacts with(FleetState state) {
        return state.equals(fleet) ? this : new Contacts(paired, damaged, state, readable);
    }

    /** Returns these contacts without an entry of the contacts file. */
    public Contacts without(String name) {
        SortedMap<String, Ticket> rest = new TreeMap<>(paired);
        rest.remove(normalize(name));
        return new Contacts(rest, damaged, fleet, readable);
    }

    public FleetState fleet() {
        return fleet;
    }

    /** Returns whether a fleet has removed a peer, which then has no access whatever the rules say. */
    public boolean isRevoked(PeerId peer) {
        return fleet.revoked().contains(peer);
    }

    boolean knowsRemovals() {
        return this != UNKNOWN_REMOVALS;
    }

    /** Returns the peers in the contacts file. */
    public List<PeerId> pairedIds() {
        return paired.values().stream().map(Ticket::peerId).toList();
    }

    /** Returns whether a name is in the contacts file. */
    public boolean isPaired(String name) {
        return paired.containsKey(normalize(name));
    }

    /** Returns the other members of the fleet. */
    public List<PeerId> memberIds() {
        return fleet.others().stream().map(Member::id).toList();
    }

    /** Returns whether every name and every rule means the same as under other contacts. */
    public boolean isEquivalent(Contacts other) {
        return this == other
                || (byName.equals(other.byName)
                        && knowsRemovals() == other.knowsRemovals()
                        && paired.equals(other.paired)
                        && fleet.others().equals(other.fleet.others())
                        && fleet.revoked().equals(other.fleet.revoked())
                        && fleet.seeds().equals(other.fleet.seeds())
                        && fleet.self().equals(other.fleet.self()));
    }

    /**
     * Reads the contacts of the user that the environment describes. There are none without a file.
     *
     * @throws PeerException with {@code STORAGE} if the file is unreadable
     */
    public static Contacts read(Map<String, String> environment) {
        return UserFolders.of(environment).map(Contacts::read).orElse(NONE);
    }

    /** Reads the contacts and the fleet of a profile. */
    public static Contacts read(UserFolders folders) {
        return readFile(folders.contactsFile()).with(new FleetFile(folders).read());
    }

    /** Reads a contacts file, without a fleet. */
    public static Contacts readFile(Path file) {
        return ProfileFiles.mayExist(file) ? of(TomlContent.readFlat(file)) : NONE;
    }

    /** Reads the contacts, or returns none if that fails. The caller's {@link WatchedContacts} reports the failure. */
    public static Contacts readOrNone(Map<String, String> environment) {
        try {
            return read(environment);
        } catch (PeerException unreadable) {
            return NONE;
        }
    }

    /** Returns contacts that come from no file. */
    public static Contacts of(Map<String, Ticket> byName) {
        SortedMap<String, Ticket> all = new TreeMap<>();
        byName.forEach((name, ticket) -> all.put(checkedName(name), ticket));
        return new Contacts(all, Map.of());
    }

    private static Contacts of(TomlContent file) {
        SortedMap<String, Ticket> all = new TreeMap<>();
        Map<String, String> damaged = new LinkedHashMap<>();
        for (Mistake mistake : file.mistakes()) {
            if (mistake.kind() == Mistake.Kind.INVALID) {
                damaged.putIfAbsent(normalize(mistake.key()), mistake.message() + "; a damaged entry has no access");
            }
        }
        for (Setting entry : file.valid()) {
            String name = normalize(entry.name());
            try {
                if (all.remove(name) != null || damaged.containsKey(name)) {
                    throw invalid("the name is used twice");
                }
                if (!entry.table().isEmpty() || entry.values().size() != 1) {
                    throw invalid("a contact has the form name = \"ticket\"; a name with a dot needs quotes too");
                }
                all.put(checkedName(entry.key()), Ticket.parse(entry.values().getFirst()));
            } catch (PeerException e) {
                String commands = entry.table().isEmpty() && isName(name)
                        ? ", or run 'starling contacts add " + name + " TICKET' or 'starling contacts remove " + name
                                + "'"
                        : "";
                damaged.put(
                        name,
                        entry.origin() + ": the contact " + name + " is damaged and has no access (" + e.getMessage()
                                + "); edit that line" + commands);
            }
        }
        return new Contacts(all, damaged);
    }

    /** Returns an error message for each damaged entry. */
    public List<String> problems() {
        return List.copyOf(damaged.values());
    }

    /** Returns whether every entry could be read, so that a peer without a name is certainly no contact. */
    public boolean isComplete() {
        return readable && damaged.isEmpty();
    }

    Set<String> damagedNames() {
        return damaged.keySet();
    }

    /** Returns whether a name may belong to an entry that could not be read. */
    public boolean isDamaged(String name) {
        return !readable || damaged.containsKey(normalize(name));
    }

    private static String normalize(String name) {
        return Normalizer.normalize(Texts.pasted(name), Normalizer.Form.NFC).toLowerCase(Locale.ROOT);
    }

    /** Returns whether a text has the form of a name. */
    public static boolean isName(String text) {
        return Member.NAME.matcher(normalize(text)).matches();
    }

    /** Returns a name in its stored form, or throws with {@code BAD_ADDRESS}. */
    public static String checkedName(String text) {
        if (!isName(text)) {
            throw invalid("\"" + text + "\" is not a valid contact name; use a letter followed by up to 39 letters,"
                    + " digits, '.', '_' or '-', such as laptop");
        }
        return normalize(text);
    }

    private static PeerException invalid(String message) {
        return new PeerException(PeerException.Code.BAD_ADDRESS, message);
    }

    public SortedMap<String, Ticket> all() {
        return byName;
    }

    public Optional<Ticket> named(String name) {
        String wanted = normalize(name);
        return Optional.ofNullable(byName.get(wanted)).or(() -> byAlias(wanted));
    }

    /** A rule may have a member's former name, or its unique name from a time when its own was taken. */
    private Optional<Ticket> byAlias(String name) {
        boolean free = !paired.containsKey(name) && !isDamaged(name);
        List<Member> found = fleet.others().stream()
                .filter(member -> uniqueName(member).equals(name) || (free && member.hasName(name)))
                .toList();
        return found.size() == 1 ? Optional.of(found.getFirst().ticket()) : Optional.empty();
    }

    /** Returns the name of a peer, if it is a contact. */
    public Optional<String> nameOf(PeerId peer) {
        return Optional.ofNullable(names.get(peer));
    }

    /** Returns the peer that a contact name, a ticket, a peer id or a multiaddr names, or throws with {@code BAD_ADDRESS}. */
    public Ticket resolve(String text) {
        return isName(text) ? named(text).orElseThrow(() -> invalid(unknown(text))) : Ticket.parse(text);
    }

    /** Returns a warning for each name in an allow-list that is unknown or damaged. */
    public List<String> warningsFor(String list, List<String> entries) {
        return entries.stream()
                .filter(entry -> isName(entry) && named(entry).isEmpty())
                .map(name -> "\"" + name + "\" in " + list + " admits no peer: " + unknown(name)
                        + "; if you have removed it, delete the name from that list")
                .toList();
    }

    /** Returns how to admit a refused contact to a tunnel. Other peers are never recommended, because they may be removed contacts. */
    public String adviceForRefused(PeerId peer) {
        Optional<String> name = nameOf(peer);
        if (!knowsRemovals()) {
            return "the fleet's list cannot be read, so no contact has access until that file is repaired";
        }
        if (!readable) {
            return "the contacts cannot be read, so none of them has access until that file is repaired";
        }
        if (isRevoked(peer)) {
            return "it has been removed from your fleet";
        }
        if (name.isPresent()) {
            return "to admit it, add " + name.get()
                    + " to the key allow in the tunnel's table, or to 'starling expose --allow'";
        }
        if (damaged.isEmpty()) {
            return "it is not one of your contacts";
        }
        // The damage may have hit a name too.
        String suspects = damaged.keySet().stream().allMatch(Contacts::isName)
                ? "the damaged contact " + String.join(" or ", damaged.keySet())
                : "a contact whose entry is damaged";
        return "if it is " + suspects + ", repair that entry with 'starling contacts add NAME TICKET'";
    }

    /** Returns the present and former names of the machines that the fleet has removed. */
    Stream<String> removedNames() {
        return fleet.membership().stream()
                .flatMap(known -> known.removed().stream())
                .flatMap(member -> Stream.concat(Stream.of(member.name()), member.formerNames().stream()));
    }

    /** Returns the error message for a name that is not a contact. */
    public String unknown(String name) {
        String problem = damaged.get(normalize(name));
        if (problem != null) {
            return problem;
        }
        Ticket entry = paired.get(normalize(name));
        if (entry != null && isRevoked(entry.peerId())) {
            return name + " has been removed from your fleet; free its name with 'starling contacts remove " + name
                    + "'";
        }
        if (removedNames().anyMatch(normalize(name)::equals)) {
            return name + " has been removed from your fleet; 'starling fleet list' shows its machines";
        }
        return "there is no contact \"" + name + "\""
                + (byName.isEmpty() || byName.size() > 10
                        ? ""
                        : " (there are: " + String.join(", ", byName.keySet()) + ")")
                + "; add it with 'starling pair " + name + "' or 'starling contacts add " + name + " TICKET'";
    }

    /**
     * Adds a contact, updates its addresses, or repairs its damaged entry.
     *
     * @param replace whether the name may move to another peer, which then inherits its permissions
     * @throws PeerException with {@code STORAGE} if the name belongs to another peer and may not move
     */
    public static void add(UserFolders folders, String name, Ticket ticket, boolean replace) {
        folders.recordMissingIdentity();
        change(folders, () -> {
            TomlFile file = TomlFile.readOr(folders.contactsFile(), HEADER);
            Contacts present = read(folders);
            if (present.isRevoked(ticket.peerId())) {
                throw new PeerException(
                        PeerException.Code.STORAGE,
                        ticket.peerId()
                                + " has been removed from your fleet, so it cannot be a contact; give that machine a new identity first");
            }
            Optional<PeerId> before = present.named(name).map(Ticket::peerId);
            if (!replace && before.isPresent() && !before.get().equals(ticket.peerId())) {
                throw new PeerException(
                        PeerException.Code.STORAGE,
                        "the contact " + name + " already exists and is another peer, " + before.get()
                                + "; choose another name, or add --force to replace it");
            }
            List<String> keys = keysIn(file, name);
            keys.stream().skip(1).forEach(file::remove);
            file.set(keys.isEmpty() ? checkedName(name) : keys.getFirst(), ticket.toString());
            file.writeEvenIfFull(StagedFile.Access.DEFAULT);
        });
    }

    /** Repeats a contact's entry under a second name, in its place and with its comments. Removing the first then completes a renaming. */
    public static void duplicate(UserFolders folders, String name, String second) {
        change(folders, () -> {
            Contacts present = read(folders);
            Ticket ticket = present.resolve(name);
            if (!present.isPaired(name)) {
                throw invalid(name + " is a machine of your fleet, and not in the contacts file");
            }
            TomlFile file = TomlFile.read(folders.contactsFile());
            boolean exists = !keysIn(file, second).isEmpty();
            // An interrupted renaming leaves both names.
            if (name.equals(second)
                    || present.named(second)
                            .map(other -> !other.peerId().equals(ticket.peerId()))
                            .orElse(exists)) {
                throw invalid("there is already a contact " + second + "; choose another name");
            }
            if (!exists) {
                file.duplicate(keysIn(file, name).getFirst(), second);
                file.write(StagedFile.Access.DEFAULT);
            }
        });
    }

    /** Removes a contact, also from a file that is not valid TOML, or throws with {@code NOT_FOUND}. */
    public static void remove(UserFolders folders, String name) {
        change(folders, () -> {
            Path file = folders.contactsFile();
            if (Files.notExists(file)
                    || !new TomlRecovery(file, TomlFile.bytesOf(file), TomlContent.Layout.FLAT)
                            .remove(key -> normalize(key).equals(normalize(name)))) {
                throw new PeerException(
                        PeerException.Code.NOT_FOUND,
                        "there is no contact \"" + name + "\"; 'starling contacts list' shows the names");
            }
        });
    }

    /** Returns the file's spellings of a name. */
    private static List<String> keysIn(TomlFile file, String name) {
        return file.settings().stream()
                .filter(entry -> entry.table().isEmpty())
                .map(Setting::key)
                .filter(key -> normalize(key).equals(normalize(name)))
                .toList();
    }

    private static void change(UserFolders folders, Runnable edit) {
        folders.create(folders.config());
        folders.whileLocked("contacts", () -> {
            ProfileFiles.syncEarlierAttempts(folders.config());
            edit.run();
        });
    }
}
