/**
 * The state folder, which persists a peer's state across restarts.
 *
 * <pre>
 *   NAME/                     mode 0700, used by one process at a time
 *     lock                    locked while in use; the OS releases it when the process ends
 *     identity                mode 0600, the private key; written once
 *     peer-id                 the peer id of that key, which shows that a missing key is lost, as the files below do
 *     new-identity            created by the user, to get a new key in place of a lost one; removed at the next start
 *     peers                   known SRP peers and the join counter; replaced atomically
 *     book                    the libp2p peer store; replaced atomically
 *     packets/seg-00000001 …  the packet cache: a log of checksummed records, ≤ 6 × 4 MiB
 *     packets/synced          the durable length of that log
 *     shelves/kad/whole       the snapshot of one protocol's store; replaced atomically
 *     shelves/kad/seg-… …     the log of its records, ≤ 8 × 1 MiB
 *     shelves/doc-…/journal   the updates of one document, with journal.parity beside it
 *
 *   the peer's loop                     the store's thread                      the disk
 *   put, remove ──► [ queue ≤ 8192 ] ──► 64 packets or 50 ms ──► SegmentLog ──► write, force
 *   peers, book ──► [ the latest ] ────► every 3 s ────────────► AtomicFile ──► write, force, rename, force
 *   whenDurable ──► immediately ─────────────────────────────────────────────► callback(true)
 *                                          on any IOException: one warning, callback(false);
 *                                          ≤ 16 MB stay in memory; retry after 1 s … 60 s
 * </pre>
 *
 * <p>The guarantees are tested with torn, lost and corrupted writes and with {@code kill -9}. Acknowledged data
 * survives a crash. Corrupt data is never returned, because each packet is hashed again when it is read. Damage never
 * prevents a peer from starting. See docs/adr/0005-segment-log-for-packets.md and docs/adr/0006-state-folder.md.
 *
 * <p>If a file of the cache cannot be read, the peer starts with an empty cache, stores nothing, and tries again. After two minutes it
 * continues without that file. It never overwrites the file, and compaction renames it to {@code unreadable}.
 * A file with damaged records becomes {@code damaged}.
 */
@NullMarked
package dev.starling.internal.store.state;

import org.jspecify.annotations.NullMarked;
