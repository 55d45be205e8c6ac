package dev.starling.cli.frame;

import dev.starling.identity.ChaCha20Poly1305;
import dev.starling.net.RealWorld;
import dev.starling.peer.PeerException;
import java.util.concurrent.CompletableFuture;

/** Has another core set up what every host needs, Netty and the ciphers, while the command line is still being read. */
final class HeadStart {
    private HeadStart() {}

    /** @return done when a world may be opened: two threads that initialise Netty's classes could wait for each other */
    static CompletableFuture<Void> begin() {
        CompletableFuture<Void> sockets = new CompletableFuture<>();
        Thread.ofPlatform().daemon().name("head start").start(() -> {
            try (RealWorld world = RealWorld.open()) {
                world.links();
                world.newIdentity();
            } catch (PeerException sameForTheCommand) {
                // Its own world will meet that, too, and say so.
            } finally {
                sockets.complete(null);
            }
            byte[] sealed = new byte[ChaCha20Poly1305.TAG_BYTES];
            new ChaCha20Poly1305(new byte[ChaCha20Poly1305.KEY_BYTES]).seal(0, new byte[0], sealed, 0, 0, sealed, 0);
        });
        return sockets;
    }
}
