package dev.starling.node.profile;

import dev.starling.encoding.PeerId;
import dev.starling.net.disk.StagedFile;
import dev.starling.peer.PeerException;
import dev.starling.reach.Ticket;
import dev.starling.text.Texts;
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
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The user's names for other peers, as they were when the file was read. Names are local, and their case is ignored. A damaged entry
 * names no peer, and does not affect the others.
 */
public final class Contacts {
    /** A name is shorter than any peer id or ticket, and unlike a wormhole code it begins with a letter. */
    private static final Pattern NAME = Pattern.compile("\\p{L}[\\p{L}\\p{M}\\p{N}_.-]{0,39}");

    private static final String HEADER =
            "# Starling's contacts: name = \"ticket\". See 'starling contacts --help'.\n\n";

    public static final Contacts NONE = new Contacts(new TreeMap<>(), Map.of());
    static final Contacts UNREADABLE = new Contacts(new TreeMap<>(), Map.of());

    private final SortedMap<String, Ticket> byName;
    private final Map<PeerId, String> names = new HashMap<>();

    /** The error message for each damaged entry, by its name. */
    private final Map<String, String> damaged;

    private Contacts(SortedMap<String, Ticket> byName, Map<String, String> damaged) {
        this.byName = Collections.unmodifiableSortedMap(byName);
        this.damaged = damaged;
        byName.forEach((name, ticket) -> names.putIfAbsent(ticket.peerId(), name));
    }

    /**
     * Reads the contacts of the user that the environment describes. There are none without a file.
     *
     * @throws PeerException with {@code STORAGE} if the file is unreadable
     */
    public static Contacts read(Map<String, String> environment) {
        return UserFolders.of(environment)
                .map(UserFolders::contactsFile)
                .map(Contacts::readFile)
                .orElse(NONE);
    }

    /** Like {@link #read}, with a given file. */
    public static Contacts readFile(Path file) {
        return ProfileFiles.mayExist(file) ? of(TomlContent.read(file, TomlContent.Layout.FLAT)) : NONE;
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
        return this != UNREADABLE && damaged.isEmpty();
    }

    /** Returns whether a name may belong to an entry that could not be read. */
    public boolean isDamaged(String name) {
        return this == UNREADABLE || damaged.containsKey(normalize(name));
    }

    private static String normalize(String name) {
        return Normalizer.normalize(Texts.pasted(name), Normalizer.Form.NFC).toLowerCase(Locale.ROOT);
    }

    /** Returns whether a text has the form of a name. */
    public static boolean isName(String text) {
        return NAME.matcher(normalize(text)).matches();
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
        return Optional.ofNullable(byName.get(normalize(name)));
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
        if (this == UNREADABLE) {
            return "the contacts cannot be read, so none of them has access until that file is repaired";
        }
        if (name.isPresent()) {
            return "to admit it, add " + name.get()
                    + " to the key allow in the tunnel's table, or to 'starling expose --allow'";
        }
        return damaged.isEmpty()
                ? "it is not one of your contacts"
                : "if it is the damaged contact " + String.join(" or ", damaged.keySet())
                        + ", repair that entry with 'starling contacts add NAME TICKET'";
    }

    /** Returns the error message for a name that is not a contact. */
    public String unknown(String name) {
        String problem = damaged.get(normalize(name));
        if (problem != null) {
            return problem;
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
        change(folders, () -> {
            TomlFile file = TomlFile.readOr(folders.contactsFile(), HEADER);
            Optional<PeerId> before =
                    readFile(folders.contactsFile()).named(name).map(Ticket::peerId);
            if (!replace && before.isPresent() && !before.get().equals(ticket.peerId())) {
                throw new PeerException(
                        PeerException.Code.STORAGE,
                        "the contact " + name + " already exists and is another peer, " + before.get()
                                + "; choose another name, or add --force to replace it");
            }
            List<String> keys = keysIn(file, name);
            keys.stream().skip(1).forEach(file::remove);
            file.set(keys.isEmpty() ? checkedName(name) : keys.getFirst(), ticket.toString());
            file.write(StagedFile.Access.DEFAULT);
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
        folders.whileLocked("contacts", edit);
    }
}
