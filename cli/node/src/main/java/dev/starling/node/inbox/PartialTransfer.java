package dev.starling.node.inbox;

import dev.starling.encoding.PeerId;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/**
 * An unfinished transfer in an inbox.
 *
 * @param folder the hidden folder with its pieces, which the user may delete
 * @param sender is empty if another profile or an earlier release began the transfer
 * @param name the sender's name for it, which is untrusted text, or an empty string if the sender is unknown
 * @param bytes the space that it takes
 * @param expires the time at which it is removed unless it resumes
 * @param running whether the sender is connected
 */
public record PartialTransfer(
        Path folder, Optional<PeerId> sender, String name, long bytes, Instant expires, boolean running) {}
