package dev.starling.filesharing.napster.live;

import dev.starling.filesharing.napster.NapsterCodec;
import dev.starling.filesharing.napster.NapsterMessage;
import dev.starling.internal.host.runner.ByteLink;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * Decodes the Napster messages of one link.
 *
 * @param gone called when the link has closed
 */
record NapsterLinkHandler(Consumer<? super NapsterMessage> received, Runnable gone) implements ByteLink.Handler {
    @Override
    public void received(ByteLink link, ByteBuffer data) {
        for (NapsterMessage next = NapsterCodec.read(data); next != null; next = NapsterCodec.read(data)) {
            received.accept(next);
        }
    }

    @Override
    public void closed(ByteLink link) {
        gone.run();
    }
}
