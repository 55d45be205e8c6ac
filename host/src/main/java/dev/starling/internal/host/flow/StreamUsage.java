package dev.starling.internal.host.flow;

import org.jspecify.annotations.Nullable;

/**
 * The traffic of one stream so far.
 *
 * @param writtenBytes the bytes that the application has written
 * @param readBytes the bytes that the application has read
 * @param ended whether the stream has finished or failed, and has no unread data
 * @param failure the reason why the stream has ended before both directions were complete, or null
 */
public record StreamUsage(
        long writtenBytes,
        long readBytes,
        boolean ended,
        @Nullable RuntimeException failure) {}
