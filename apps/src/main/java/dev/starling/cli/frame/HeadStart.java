package dev.starling.cli.frame;

import dev.starling.identity.ChaCha20Poly1305;
import dev.starling.identity.Identity;
import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import java.security.SecureRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Has another core set up what every host needs, Netty and the ciphers, while the command line is still being read. */
final class HeadStart {
    private final CompletableFuture<Boolean> sockets = new CompletableFuture<>();

    private HeadStart() {}

    static HeadStart begin(Supplier<World> worlds) {
        HeadStart start = new HeadStart();
        Thread.ofPlatform().daemon().name("head start").start(() -> start.run(worlds));
        return start;
    }

    private void run(Supplier<World> worlds) {
        try (World world = worlds.get()) {
            world.links();
        } catch (PeerException sameForTheCommand) {
            // Its own world will meet that, too, and say so.
        } finally {
            sockets.complete(true);
        }
        Identity.generate(new SecureRandom());
        byte[] sealed = new byte[ChaCha20Poly1305.TAG_BYTES];
        new ChaCha20Poly1305(new byte[ChaCha20Poly1305.KEY_BYTES]).seal(0, new byte[0], sealed, 0, 0, sealed, 0);
    }

    /** Returns when a world may be opened: two threads that initialise Netty's classes could wait for each other. */
    void await() {
        if (!sockets.isDone()) {
            // Meanwhile the tables of the curve, which the first key needs.
            Identity.generate(new SecureRandom());
        }
        sockets.join();
    }
}
