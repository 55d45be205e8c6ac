package dev.starling.node.inbox;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * What an inbox holds.
 *
 * @param usedBytes the size of everything in the folder, including the partial transfers
 * @param bytesMax the limit, or {@link Inbox#UNLIMITED}
 * @param partials the unfinished transfers, the least recently used first
 * @param problem why the folder cannot be used at the moment
 */
public record InboxStatus(
        Path folder, long usedBytes, long bytesMax, List<PartialTransfer> partials, Optional<String> problem) {}
