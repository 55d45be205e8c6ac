/**
 * Opens local files and folders as the contents of a transfer, and as the sources, destinations and block stores of IPFS.
 *
 * <pre>{@code
 * try (OutgoingTransfer transfer = Transfers.on(peer).sendFiles(FolderContents.of(Path.of("holiday")), options -> {})) {
 *     System.out.println(transfer.code());
 * }
 * }</pre>
 */
@NullMarked
package dev.starling.net.files;

import org.jspecify.annotations.NullMarked;
