package dev.starling.filesharing.napster;

import dev.starling.core.IpAddress;
import dev.starling.filesharing.keyword.KeywordIndex;
import dev.starling.filesharing.keyword.KeywordTokenizer;
import dev.starling.filesharing.napster.NapsterMessage.Login;
import dev.starling.filesharing.napster.NapsterMessage.Result;
import dev.starling.filesharing.napster.NapsterMessage.Search;
import dev.starling.filesharing.napster.NapsterMessage.Tune;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The server's index: the logged-in users, and the (file, user, address) tuples by the words of the file names. */
final class FileIndex {
    /** A logged-in user. */
    static final class User {
        final int peer;
        final Login login;
        final IpAddress ip;
        final Map<String, Long> files = new LinkedHashMap<>();

        User(int peer, Login login, IpAddress ip) {
            this.peer = peer;
            this.login = login;
            this.ip = ip;
        }
    }

    private record Entry(User owner, Tune tune) {}

    private final Map<Integer, User> byPeer = new TreeMap<>();
    private final Map<String, User> byNick = new TreeMap<>();
    private final Map<Long, Entry> entries = new TreeMap<>();
    private final KeywordIndex words = new KeywordIndex();
    private long nextEntry;
    private long bytes;

    int users() {
        return byPeer.size();
    }

    int files() {
        return entries.size();
    }

    long gigabytes() {
        return bytes >> 30;
    }

    @Nullable
    User user(int peer) {
        return byPeer.get(peer);
    }

    @Nullable
    User user(String nick) {
        return byNick.get(nick);
    }

    /** Adds a user. Returns false if the nick or the connection is already logged in. */
    boolean addUser(int peer, Login login, IpAddress ip) {
        if (byPeer.containsKey(peer) || byNick.containsKey(login.nick())) {
            return false;
        }
        User user = new User(peer, login, ip);
        byPeer.put(peer, user);
        byNick.put(login.nick(), user);
        return true;
    }

    /** Removes a user and all of its files when its connection ends. */
    void removeUser(int peer) {
        User user = byPeer.remove(peer);
        if (user != null) {
            byNick.remove(user.login.nick());
            new ArrayList<>(user.files.keySet()).forEach(file -> remove(user, file));
        }
    }

    void add(User user, Tune tune) {
        remove(user, tune.file());
        long id = nextEntry++;
        user.files.put(tune.file(), id);
        entries.put(id, new Entry(user, tune));
        bytes += tune.size();
        words.add(id, wordsOf(tune.file()));
    }

    void remove(User user, String file) {
        Long id = user.files.remove(file);
        Entry entry = id == null ? null : entries.remove(id);
        if (id == null || entry == null) {
            return;
        }
        bytes -= entry.tune().size();
        words.remove(id);
    }

    List<Result> find(Search search, int max) {
        return words.find(wordsOf(search.words()))
                .map(id -> Objects.requireNonNull(entries.get(id)))
                .filter(entry -> matches(search, entry))
                .limit(Math.max(0, max))
                .map(entry -> new Result(
                        entry.tune(),
                        entry.owner().login.nick(),
                        entry.owner().ip,
                        entry.owner().login.link()))
                .toList();
    }

    /** Returns the files that a user shares, in the order in which they were shared. */
    List<Tune> tunes(User user) {
        return user.files.values().stream()
                .map(entries::get)
                .filter(Objects::nonNull)
                .map(Entry::tune)
                .toList();
    }

    private static boolean matches(Search search, Entry entry) {
        int link = entry.owner().login.link();
        if (search.wma() && !entry.tune().md5().equals(Search.WMA)) {
            return false;
        }
        return search.conditions().stream().allMatch(condition -> condition.holds(entry.tune(), link));
    }

    private static Set<String> wordsOf(String name) {
        return KeywordTokenizer.allWords(NapsterCodec.readable(name));
    }
}
