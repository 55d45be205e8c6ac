package dev.starling.internal.host.platform;

import dev.starling.internal.host.store.VirtualDisk;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The behaviour of an operating system. The defaults are those of a Unix. What depends on a volume, such as permissions or the rules for
 * names, is asked of that file system instead. Tests pass an instance, or select one for a whole JVM with {@code -Dos.name}.
 */
public interface Platform {
    /** The program that starts a user's services. */
    enum ServiceManager {
        SYSTEMD,
        LAUNCHD,
        WINDOWS;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** A folder, as a path below the folder that an environment variable names. */
    record Location(String variable, String below) {}

    /** Returns the system of this process. */
    static Platform current() {
        return named(System.getProperty("os.name", ""));
    }

    /** Returns the system for a value of {@code os.name}. */
    static Platform named(String name) {
        if (name.startsWith("Linux")) {
            return new Linux();
        }
        if (name.startsWith("Windows")) {
            return new Windows();
        }
        return name.startsWith("Mac") ? new MacOs() : new Platform() {};
    }

    /** Returns the system whose rules apply to a path. A simulated disk follows Linux everywhere, so that a seed replays on any machine. */
    static Platform of(Path path) {
        return path.getFileSystem() instanceof VirtualDisk ? new Linux() : current();
    }

    /** Returns the name and the processor of this system, for a report. */
    static String description() {
        return System.getProperty("os.name") + " " + System.getProperty("os.arch");
    }

    // ---- Files

    default Location configFolder() {
        return new Location("HOME", ".config/starling");
    }

    default Location dataFolder() {
        return new Location("HOME", ".local/share/starling");
    }

    /** Returns the folder for the sockets and addresses of running processes. */
    default Location runtimeFolder() {
        return new Location("HOME", ".cache/starling");
    }

    /** Returns whether names such as {@code NUL} and {@code a:b} are special on every volume. */
    default boolean reservesNames() {
        return false;
    }

    /** Returns whether a rename fails while another program has the file open. */
    default boolean openFilesBlockRenames() {
        return false;
    }

    /** Returns whether a file or a folder can be synced through a descriptor that is open only for reading. */
    default boolean syncsReadOnlyDescriptors() {
        return true;
    }

    /** Returns whether {@code FileChannel.force} flushes the whole drive, while {@code FileDescriptor.sync} only hands one file to it. */
    default boolean forceFlushesDrive() {
        return false;
    }

    // ---- Sockets

    /** Returns the longest path of a Unix socket. The JDK reserves two bytes of {@code sun_path}. */
    default int socketPathBytesMax() {
        return 102;
    }

    /** Returns whether {@code SO_REUSEADDR} lets a connection use a listener's port, as {@code SO_REUSEPORT} does elsewhere. */
    default boolean reuseAddressSharesPorts() {
        return false;
    }

    /** Returns whether the JDK's {@code IP_DONTFRAGMENT} lets a forged ICMP message block all full packets (CVE-2024-53259). */
    default boolean dontFragmentTrustsIcmp() {
        return false;
    }

    /** Returns the file that lists the name servers, if there is one. */
    default Optional<String> resolverFile() {
        return Optional.of("/etc/resolv.conf");
    }

    /** Returns whether the system keeps name servers for single domains, which only a native library can read. */
    default boolean hasScopedResolvers() {
        return false;
    }

    // ---- Processes

    /** Returns whether the standard streams are POSIX descriptors, and not the handles of Windows. */
    default boolean hasPosixDescriptors() {
        return true;
    }

    /** Returns whether a service can report its state through {@code NOTIFY_SOCKET}. */
    default boolean hasNotifySocket() {
        return false;
    }

    default ServiceManager serviceManager() {
        return ServiceManager.SYSTEMD;
    }

    /** Returns the name of a program's file. */
    default String executable(String program) {
        return program;
    }

    /** Returns the name by which a program that uses no shell starts Starling. */
    default String launcher() {
        return "starling";
    }

    /** Returns the shells into which a user may paste a command, the usual one first. */
    default List<CommandShell> shells() {
        return List.of(CommandShell.POSIX);
    }

    /** Quotes text as one word of a command that the user may paste. */
    default String quote(String text) {
        return shells().getFirst().quote(text);
    }

    /** Returns whether a process with these environment variables can open a window that its user sees. */
    default boolean hasDesktop(Map<String, String> environment) {
        return !environment.getOrDefault("DISPLAY", "").isEmpty()
                || !environment.getOrDefault("WAYLAND_DISPLAY", "").isEmpty();
    }

    /** Returns the command that opens a URL in the user's browser. It may run for as long as the browser does. */
    default List<String> browserCommand(String url) {
        return List.of("xdg-open", url);
    }

    // ---- Advice

    /** Returns the command that lists the programs which have bound TCP or UDP ports. */
    default String listSocketsCommand(boolean tcp) {
        return tcp ? "lsof -nP -iTCP -sTCP:LISTEN" : "lsof -nP -iUDP";
    }

    default String listAddressesCommand() {
        return "ifconfig";
    }

    /** Returns what to do when the system denies a bind. */
    default String deniedPortAdvice(int port) {
        return port > 0 && port < 1024
                ? "ports below 1024 need privileges; choose a higher one"
                : "the system forbids it; look at its firewall and sandbox rules";
    }

    /** Returns what to do when a folder is not writable. */
    default String deniedFolderAdvice(String folder, boolean exists) {
        // The parent of a missing folder may be a system directory, so the advice must not be to change its owner.
        return exists
                ? "make it yours (chown -R \"$USER\" " + quote(folder) + "; chmod -R u+rwX " + quote(folder) + ")"
                : "have it made for you (sudo install -d -m 700 -o \"$USER\" " + quote(folder) + ")";
    }

    /** Returns what to do when this process can open no more files or sockets. */
    default String openFilesAdvice() {
        return "raise the limit of open files (ulimit -n)";
    }

    /** Returns how to grant a permission without which a service gets "No route to host" in the local network. */
    default Optional<String> localNetworkAdvice() {
        return Optional.empty();
    }
}
