package dev.starling.net.store;

import dev.starling.net.errno.Errno;
import java.io.IOException;

/** The category of a file system error, with advice for the user. */
enum StorageProblem {
    FULL("free some space on that file system"),
    QUOTA("delete files or have the quota raised"),
    READ_ONLY("mount it writable, or use a folder elsewhere"),
    DENIED("make it yours (chown -R \"$USER\" FOLDER; chmod -R u+rwX FOLDER), or use a folder elsewhere"),
    DESCRIPTORS("raise the limit of open files (ulimit -n) or open fewer peers"),
    MEDIUM("the disk reports errors: save what you can and replace it"),
    OTHER("check the folder and its file system, or choose another folder");

    private final String advice;

    StorageProblem(String advice) {
        this.advice = advice;
    }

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
        return advice.replace("FOLDER", folder);
    }
}
