package dev.starling.transfer;

/**
 * A snapshot of a transfer's progress.
 *
 * @param total the size in bytes, or 0 while it is unknown
 * @param done the number of bytes that have arrived
 * @param resumed the part of {@code done} that an earlier attempt had transferred
 * @param path a human-readable description of the network path, or an empty string while there is no connection
 * @param receivers the number of receivers that are downloading now
 * @param finished the number of receivers that have everything
 */
public record Progress(long total, long done, long resumed, String path, int receivers, int finished) {
    static final Progress NONE = new Progress(0, 0, 0, "", 0, 0);
}
