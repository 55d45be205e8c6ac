package dev.starling.internal.documents.sync;

/**
 * A summary that is equal for replicas that have integrated the same insertions and deletions. Pending updates do not count. It is not
 * cryptographic, because a writer can make replicas diverge anyway.
 *
 * @param written the {@linkplain IdRanges#fingerprint fingerprint} of the inserted ids
 * @param deleted the fingerprint of the deleted ids
 * @param units the number of inserted ids plus the number of deleted ids, which every change increases
 */
public record Digest(long written, long deleted, long units) {}
