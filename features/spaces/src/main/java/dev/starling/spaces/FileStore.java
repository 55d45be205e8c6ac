package dev.starling.spaces;

import dev.starling.internal.host.store.LogFolder;
import dev.starling.internal.spaces.feeds.Pin;
import dev.starling.internal.spaces.files.Copy;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The folder with the files of one space. This class is thread-safe. Its methods block on the disk, so the caller must not hold the space's lock. */
final class FileStore {
    /** An empty file that records on which day a copy was first found without a pin. */
    private static final Pattern NOTE = Pattern.compile("(.+)\\.unused-(-?[0-9]{1,9})");

    private static final class Use {
        final StoredFile file;
        int users;

        Use(StoredFile file) {
            this.file = file;
        }
    }

    final LogFolder folder;
    private final SpaceFiles files;
    private final ReentrantLock loading = new ReentrantLock();
    private volatile boolean loaded;

    /** Guards itself. */
    private final Map<Pin, Use> uses = new LinkedHashMap<>();
    /** The name of each leftover's note. Guarded by {@link #loading}. */
    private final Map<Pin, String> notes = new HashMap<>();

    FileStore(SpaceFiles files, LogFolder folder) {
        this.files = files;
        this.folder = folder;
    }

    boolean isLoaded() {
        return loaded;
    }

    /** Lists the folder, unless that has been done. */
    void load() {
        if (loaded) {
            return;
        }
        loading.lock();
        try {
            if (!loaded) {
                list();
                loaded = true;
            }
        } catch (IOException failed) {
            throw failure("the files of the space cannot be listed", failed);
        } finally {
            loading.unlock();
        }
    }

    private void list() throws IOException {
        SortedSet<String> names = folder.names();
        if (!names.isEmpty()) {
            // The previous run may have been killed between a rename and its sync.
            folder.force();
        }
        List<Copy> copies = new ArrayList<>();
        Map<Pin, Long> days = new HashMap<>();
        for (String name : names) {
            Matcher note = NOTE.matcher(name);
            if (name.startsWith(NewFile.TEMPORARY)) {
                deleteIfPossible(name);
            } else if (note.matches()) {
                Copy.parse(note.group(1)).ifPresent(copy -> {
                    days.put(copy.pin(), Long.parseLong(note.group(2)));
                    notes.put(copy.pin(), name);
                });
            } else {
                Copy.parse(name).ifPresent(copies::add);
            }
        }
        long today = files.today();
        updateNotes(files.onListed(copies, pin -> days.getOrDefault(pin, today)), today);
    }

    private void updateNotes(List<Pin> leftovers, long today) {
        Map<Pin, String> outdated = new LinkedHashMap<>(notes);
        leftovers.forEach(outdated::remove);
        outdated.keySet().forEach(this::deleteNote);
        for (Pin pin : leftovers) {
            String name = new Copy(pin, /* own= */ false, /* complete= */ true).name() + ".unused-" + today;
            try {
                if (notes.putIfAbsent(pin, name) == null) {
                    folder.open(name).close();
                }
            } catch (IOException failed) {
                // The file is then kept for longer.
            }
        }
    }

    private void deleteNote(Pin pin) {
        loading.lock();
        try {
            String name = notes.remove(pin);
            if (name != null) {
                deleteIfPossible(name);
            }
        } finally {
            loading.unlock();
        }
    }

    /** Returns the shared object of a file, which need not be stored. The caller must close it. */
    StoredFile open(Pin pin) {
        synchronized (uses) {
            Use use = uses.computeIfAbsent(pin, any -> new Use(new StoredFile(files, pin)));
            use.users++;
            return use.file;
        }
    }

    /** Begins a further use of a file that is open. */
    void retain(StoredFile file) {
        count(file, 1);
    }

    void release(StoredFile file) {
        count(file, -1);
    }

    private void count(StoredFile file, int more) {
        synchronized (uses) {
            Use use = uses.get(file.layout.pin());
            if (use != null && use.file == file) {
                use.users += more;
                if (use.users == 0) {
                    uses.remove(file.layout.pin());
                }
            }
        }
    }

    /** Gives later users of an erased file a new object. */
    void detach(StoredFile file) {
        synchronized (uses) {
            uses.remove(file.layout.pin());
        }
    }

    /** Erases those of these files for which a condition still holds, and throws only after it has tried all. */
    void erase(List<Pin> pins, Predicate<Pin> condition) throws IOException {
        IOException failure = null;
        for (Pin pin : pins) {
            try (StoredFile file = open(pin)) {
                file.eraseIf(() -> condition.test(pin));
                deleteNote(pin);
            } catch (IOException failed) {
                failure = failed;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    /** Removes the folder durably. No new writes may begin. */
    void deleteAll() throws IOException {
        List<Pin> inUse;
        synchronized (uses) {
            inUse = List.copyOf(uses.keySet());
        }
        erase(inUse, pin -> true);
        for (String name : folder.names()) {
            folder.delete(name);
        }
        try {
            folder.force();
        } catch (NoSuchFileException neverUsed) {
            return;
        }
        folder.remove();
    }

    void deleteIfPossible(String name) {
        try {
            folder.delete(name);
        } catch (IOException failed) {
            // The next run finds the file again.
        }
    }

    PeerException failure(String problem, IOException cause) {
        return new PeerException(
                PeerException.Code.STORAGE,
                problem + " (" + folder.path() + ": " + folder.describe(cause) + "); check the disk and its free space",
                cause);
    }
}
