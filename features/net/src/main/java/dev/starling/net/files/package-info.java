/**
 * The local file system as the source and destination of a transfer.
 *
 * <p>{@link dev.starling.net.files.FolderContents} reads the files that {@link dev.starling.transfer.Transfers} sends,
 * and {@link dev.starling.net.files.DownloadFolder} saves the files that it receives.
 *
 * <pre>{@code
 * dev.starling.wormhole.Code code = dev.starling.wormhole.Code.typed("7-crossover-clockwork");
 * try (IncomingTransfer transfer = Transfers.on(peer).receive(code, options -> {})) {
 *     if (transfer.awaitOffer() instanceof Offered.Files files) {
 *         System.out.println(transfer.accept(DownloadFolder.of(Path.of("downloads"), files.name())));
 *     }
 * }
 * }</pre>
 *
 * <p><b>Application API.</b>
 */
@NullMarked
package dev.starling.net.files;

import org.jspecify.annotations.NullMarked;
