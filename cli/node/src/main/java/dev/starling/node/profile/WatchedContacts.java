package dev.starling.node.profile;

import dev.starling.node.fleet.FleetState;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The contacts of a long-running command, which are read again when their file changes. While the changed file cannot be read, there are
 * no contacts, because the change may have been a removal.
 */
public final class WatchedContacts {
    /** How often a command that admits peers by name calls {@link #current}. */
    public static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private final List<Path> files;
    private final Optional<FleetFile> fleet;
    private final Supplier<Contacts> reader;
    private final Consumer<String> notes;
    private volatile Contacts last = Contacts.NONE;
    private List<String> reported = List.of();
    private FleetState rememberedFleet = FleetState.NONE;

    /** The versions of the files that {@link #last} reflects, or null if they must be read. */
    private @Nullable List<Optional<ProfileFiles.Version>> version;

    /**
     * Creates an instance without reading the file.
     *
     * @param notes receives each problem once, and its end; it must not block
     */
    public WatchedContacts(Map<String, String> environment, Consumer<String> notes) {
        this(
                UserFolders.of(environment).map(UserFolders::contactsFile),
                UserFolders.of(environment).map(FleetFile::new),
                () -> Contacts.read(environment),
                notes);
    }

    public WatchedContacts(Optional<Path> file, Supplier<Contacts> reader, Consumer<String> notes) {
        this(file, Optional.empty(), reader, notes);
    }

    private WatchedContacts(
            Optional<Path> file, Optional<FleetFile> fleet, Supplier<Contacts> reader, Consumer<String> notes) {
        files = Stream.concat(file.stream(), fleet.map(FleetFile::path).stream())
                .toList();
        this.fleet = fleet;
        this.reader = reader;
        this.notes = notes;
    }

    /** Returns the result of the last call of {@link #current}. May be called from any thread. */
    public Contacts last() {
        return last;
    }

    /** Returns the contacts that the file has now. */
    public synchronized Contacts current() {
        List<Optional<ProfileFiles.Version>> now =
                files.stream().map(ProfileFiles::version).toList();
        if (now.equals(version) && now.stream().anyMatch(Optional::isPresent)) {
            return last;
        }
        try {
            repairFleet();
            last = reader.get();
            rememberedFleet = last.fleet();
            version = now;
            report(last.problems());
        } catch (RuntimeException | LinkageError | VirtualMachineError e) {
            // Without memory or file descriptors, even loading a class of the parser can fail.
            last = onlyFleet();
            rememberedFleet = last.knowsRemovals() ? last.fleet() : rememberedFleet;
            boolean invalidContent = e instanceof PeerException && !(e.getCause() instanceof IOException);
            version = invalidContent ? now : null;
            report(List.of((e instanceof PeerException ? e.getMessage() : "cannot read the contacts: " + e)
                    + "; all contacts are refused until the file can be read"));
        }
        return last;
    }

    private void repairFleet() {
        try {
            fleet.filter(file -> file.repair(rememberedFleet))
                    .ifPresent(file -> notes.accept(file.path() + " was damaged, and has been restored"));
        } catch (PeerException fullOrUnreadable) {
            // The read that follows uses a copy, or reports the problem.
        }
    }

    /** An unreadable contacts file must neither undo the fleet's removals nor lock its members out. */
    private Contacts onlyFleet() {
        try {
            return fleet.isEmpty()
                    ? Contacts.UNREADABLE
                    : Contacts.UNREADABLE.with(fleet.get().read());
        } catch (RuntimeException | LinkageError | VirtualMachineError reportedByTheCaller) {
            return Contacts.UNKNOWN_REMOVALS;
        }
    }

    private void report(List<String> problems) {
        problems.stream().filter(problem -> !reported.contains(problem)).forEach(notes);
        if (problems.isEmpty() && !reported.isEmpty()) {
            notes.accept("the contacts have been read again, and all of them apply");
        }
        reported = problems;
    }
}
