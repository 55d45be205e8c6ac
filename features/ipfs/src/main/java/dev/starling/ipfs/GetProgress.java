package dev.starling.ipfs;

/**
 * A snapshot of a download. Instances are immutable and thread-safe.
 *
 * @param totalBytes the size of all files; it is an estimate until all directories have been read
 * @param doneBytes the bytes that have been verified and written
 * @param resumedBytes the part of {@code doneBytes} that an earlier attempt had written
 * @param files the number of complete files
 * @param providers the number of peers and gateways that have the content
 */
public record GetProgress(long totalBytes, long doneBytes, long resumedBytes, long files, int providers) {}
