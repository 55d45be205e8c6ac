/**
 * Sends files, folders and texts to receivers that know a short code. The other side may be Starling or magic-wormhole.
 *
 * <p>Start with {@link dev.starling.transfer.Transfers}, which creates a {@link dev.starling.transfer.OutgoingTransfer} or a
 * {@link dev.starling.transfer.IncomingTransfer}. The two sides exchange keys through a mailbox server, and then send the data
 * over a libp2p stream or a TCP connection. Several receivers also exchange pieces with each other.
 * {@link dev.starling.transfer.Contents} and {@link dev.starling.transfer.Store} abstract the disk, and
 * {@code dev.starling.net.files.FolderContents} and {@link dev.starling.transfer.DownloadFolder} implement them for local folders.
 * The protocol is described in docs/protocol/transfer.md.
 *
 * <pre>{@code
 * try (OutgoingTransfer transfer = Transfers.on(peer).sendFiles(FolderContents.of(Path.of("holiday")), options -> {})) {
 *     System.out.println("code: " + transfer.code());
 *     transfer.await();
 * }
 * }</pre>
 */
@NullMarked
package dev.starling.transfer;

import org.jspecify.annotations.NullMarked;
