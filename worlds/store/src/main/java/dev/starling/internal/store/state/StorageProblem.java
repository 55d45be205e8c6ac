package dev.starling.internal.store.state;

import dev.starling.internal.host.errno.Errno;
import dev.starling.internal.host.platform.Platform;
import dev.starling.internal.store.disk.FileErrors;
import java.io.IOException;

/** The category of a file system error, with advice for the user. */
enum StorageProblem {
    FULL,
    QUOTA,
    READ_ONLY,
    DENIED,
    DESCRIPTORS,
    MEDIUM,
    OTHER;

    static StorageProblem of(IOException e) {
        return switch (Errno.of(e)) {
            case ENOSPC -> FULL;
            case EDQUOT -> QUOTA;
            case EROFS -> READ_ONLY;
            case EACCES, EPERM -> DENIED;
            case EMFILE, ENFILE -> DESCRIPTORS;
            case EIO -> MEDIUM;
            default -> OTHER;
        };
    }

    /** Returns the operating system's reason. */
    static String reason(IOException e) {
        return FileErrors.text(e);
    }

    /** Returns the advice for a folder. */
    String advice(String folder) {
        return switch (this) {
            case FULL -> "free some space on that file system";
            case QUOTA -> "delete files or have the quota raised";
            case READ_ONLY -> "mount it writable, or use a folder elsewhere";
            case DENIED ->
                Platform.current().deniedFolderAdvice(folder, /* exists= */ true) + ", or use a folder elsewhere";
            case DESCRIPTORS -> Platform.current().openFilesAdvice() + " or open fewer peers";
            case MEDIUM -> "the disk reports errors: save what you can and replace it";
            case OTHER -> "check the folder and its file system, or choose another folder";
        };
    }
}
