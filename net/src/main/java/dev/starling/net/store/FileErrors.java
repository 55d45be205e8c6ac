package dev.starling.net.store;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;

/** Describes file errors. Several of the JDK's exceptions have only the file's name as their message. */
public final class FileErrors {
    private FileErrors() {}

    /** Returns the reason without the file's name, to be appended to it. */
    public static String text(IOException e) {
        return switch (e) {
            case NoSuchFileException missing -> "there is no such file";
            case AccessDeniedException denied -> "permission denied";
            case CharacterCodingException encoding -> "it is not a text in UTF-8";
            case FileAlreadyExistsException there -> "a file with that name already exists";
            case NotDirectoryException file -> "a part of its path is a file, not a folder";
            case FileSystemException other when other.getReason() != null -> describe(other.getReason());
            default -> e.getMessage() == null ? e.getClass().getSimpleName() : describe(e.getMessage());
        };
    }

    private static String describe(String reason) {
        return switch (reason) {
            case "Is a directory" -> "it is a folder; name a file in it";
            case "Not a directory" -> "a part of its path is a file, not a folder";
            default -> reason;
        };
    }
}
