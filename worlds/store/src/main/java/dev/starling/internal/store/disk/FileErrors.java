package dev.starling.internal.store.disk;

import dev.starling.internal.host.errno.Errno;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;

/** Describes file errors. Several of the JDK's exceptions have only the file's name as their message. */
public final class FileErrors {
    private FileErrors() {}

    /** Returns the reason without the file's name, to be appended to it. */
    public static String text(IOException e) {
        return switch (e) {
            case NoSuchFileException missing -> "there is no such file or folder; check the path";
            case AccessDeniedException denied -> "permission denied; check the permissions of the file and its folders";
            case CharacterCodingException encoding -> "it is not UTF-8 text; save it as UTF-8";
            case FileAlreadyExistsException there ->
                "a file with that name already exists; move it, or choose another name";
            case NotDirectoryException file -> "a part of its path is a file, not a folder";
            case ClosedByInterruptException interrupted -> "the thread was interrupted";
            default -> describe(e);
        };
    }

    private static String describe(IOException e) {
        String reason = Errno.describe(e);
        return switch (Errno.of(e)) {
            case EISDIR -> "it is a folder; name a file in it";
            case ENOTDIR -> "a part of its path is a file, not a folder";
            case ENOSPC, EDQUOT -> reason + "; free some space, or choose another folder";
            case EROFS -> reason + "; choose a writable folder";
            case ENAMETOOLONG -> reason + "; choose a shorter name";
            default -> reason;
        };
    }
}
