package dev.starling.internal.host.errno;

import dev.starling.internal.host.platform.Platform;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.PortUnreachableException;
import java.nio.channels.UnsupportedAddressTypeException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NotDirectoryException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/**
 * The system error behind an exception. The JDK has exception types for only a few errors. For the others, it discards the number and
 * reports the result of strerror(3). No other class may examine a system's message.
 *
 * <p>The launcher turns the translation of those texts off. In an application with another language, they yield {@link #OTHER}. That may cost
 * advice, but the caller's action for {@code OTHER} must be safe for every error.
 */
@SuppressWarnings("ImmutableEnumChecker") // The lists are immutable.
public enum Errno {
    EPERM(1, "Operation not permitted"),
    EIO(5, "Input/output error", "I/O error"),
    EBADF(9, "Bad file descriptor"),
    EACCES(13, "Permission denied"),
    ENOTDIR(20, "Not a directory"),
    EISDIR(21, "Is a directory"),
    ENFILE(23, "Too many open files in system"),
    EMFILE(24, "Too many open files", "No file descriptors available"),
    ENOSPC(28, "No space left on device", "There is not enough space on the disk"),
    EROFS(30, "Read-only file system"),
    EPIPE(32, "Broken pipe"),
    ENAMETOOLONG(36, "File name too long", "Filename too long"),
    ENOLCK(37, "No locks available"),
    EAFNOSUPPORT(
            97,
            "Address family not supported by protocol",
            "Address family not supported by protocol family",
            "Protocol family unavailable"),
    EADDRINUSE(98, "Address already in use", "Address in use"),
    EADDRNOTAVAIL(99, "Cannot assign requested address", "Can't assign requested address", "Address not available"),
    ENETUNREACH(101, "Network is unreachable", "Network unreachable"),
    ECONNRESET(104, "Connection reset by peer", "Connection reset"),
    ENOTCONN(107, "Transport endpoint is not connected", "Socket is not connected", "Socket not connected"),
    ETIMEDOUT(110, "Connection timed out", "Operation timed out", "Connect timed out", "Read timed out"),
    ECONNREFUSED(111, "Connection refused"),
    EHOSTUNREACH(113, "No route to host", "Host is unreachable"),
    EDQUOT(122, "Disk quota exceeded", "Disc quota exceeded", "Quota exceeded"),
    /** An error of getaddrinfo(3): the name does not exist, or has no address. */
    EAI_NONAME(
            0,
            "Name or service not known",
            "No address associated with hostname",
            "nodename nor servname provided, or not known",
            "Name does not resolve",
            "Name has no usable address",
            "No such host is known",
            "The requested name is valid, but no data of the requested type was found"),
    /** Any other error. */
    OTHER(0);

    private static final String NETTY_NUMBER = "failed with error(-";
    private static final Map<String, Errno> BY_TEXT = new HashMap<>();

    static {
        for (Errno errno : values()) {
            for (String text : errno.texts) {
                BY_TEXT.put(text, errno);
            }
        }
    }

    private final int linuxNumber;

    /** The texts of glibc, and of macOS, musl, Windows and the JDK where they differ. */
    private final List<String> texts;

    Errno(int linuxNumber, String... texts) {
        this.linuxNumber = linuxNumber;
        this.texts = List.of(texts);
    }

    /** Loads this class now, because that can be impossible once the process has run out of file descriptors. */
    public static void load() {
        // The class's initializer does the work.
    }

    /** Returns the error of an exception, without regard to its causes. */
    public static Errno of(Throwable failure) {
        Errno reported = parse(reason(failure));
        if (reported != OTHER) {
            return reported;
        } else if (failure instanceof AccessDeniedException) {
            return EACCES;
        } else if (failure instanceof NotDirectoryException) {
            return ENOTDIR;
        } else if (failure instanceof NoRouteToHostException) {
            return EHOSTUNREACH;
        } else if (failure instanceof PortUnreachableException
                || (failure instanceof ConnectException && !reason(failure).contains(NETTY_NUMBER))) {
            // Netty uses ConnectException for nearly all errors of connect(2).
            return ECONNREFUSED;
        }
        return failure instanceof UnsupportedAddressTypeException ? EAFNOSUPPORT : OTHER;
    }

    /** Returns whether the process or the system has run out of file descriptors. */
    public boolean isDescriptorShortage() {
        return this == EMFILE || this == ENFILE;
    }

    /** Returns a clause with a cause of this error that only this platform has, or an empty string. */
    public String hint() {
        return this == EHOSTUNREACH
                ? Platform.current()
                        .localNetworkAdvice()
                        .map(advice -> "; " + advice)
                        .orElse("")
                : "";
    }

    /** Returns the reason of an exception, without a file's name. */
    public static String describe(Throwable failure) {
        String reason = reason(failure);
        return reason.isEmpty()
                ? Objects.requireNonNullElse(
                        failure.getMessage(), failure.getClass().getSimpleName())
                : reason;
    }

    private static String reason(Throwable failure) {
        return Objects.requireNonNullElse(
                failure instanceof FileSystemException file ? file.getReason() : failure.getMessage(), "");
    }

    private static Errno parse(String reason) {
        for (Map.Entry<String, Errno> known : BY_TEXT.entrySet()) {
            if (hasPart(reason, known.getKey())) {
                return known.getValue();
            }
        }
        // Netty's epoll transport garbles a text that is not in UTF-8, but it includes the number.
        for (Errno errno : values()) {
            if (reason.contains(NETTY_NUMBER + errno.linuxNumber + ")")) {
                return errno;
            }
        }
        // Windows has several errors for a closed pipe.
        return !Platform.current().hasPosixDescriptors()
                        && reason.toLowerCase(Locale.ROOT).matches(".*\\bpipe .*")
                ? EPIPE
                : OTHER;
    }

    /** The JDK and Netty add a path, an address or a system call, with a colon or in parentheses. */
    private static boolean hasPart(String reason, String text) {
        int start = reason.lastIndexOf(text);
        int end = start + text.length();
        return (start == 0 || reason.startsWith(": ", start - 2) || reason.startsWith(" (", start - 2))
                && (end == reason.length()
                        || reason.startsWith(": ", end)
                        || reason.startsWith(" (", end)
                        || reason.startsWith(")", end));
    }
}
