package dev.starling.cli.frame;

import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.ChaCha20Poly1305;
import dev.starling.internal.host.spi.InternalWorld;
import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import java.security.SecureRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Initializes Netty and the ciphers on another thread while the command line is being parsed. */
final class NetworkPreloader {
    private final CompletableFuture<Boolean> sockets = new CompletableFuture<>();

    private NetworkPreloader() {}

    static NetworkPreloader begin(Supplier<World> worlds) {
        NetworkPreloader start = new NetworkPreloader();
        Thread.ofPlatform().daemon().name("head start").start(() -> start.run(worlds));
        return start;
    }

    private void run(Supplier<World> worlds) {
        try (World world = worlds.get()) {
            InternalWorld.of(world).newLinkDriver();
        } catch (PeerException sameForTheCommand) {
            // The command's own world will fail in the same way and report it.
        } finally {
            sockets.complete(true);
        }

        Identity.generate(new SecureRandom());
        byte[] sealed = new byte[ChaCha20Poly1305.TAG_BYTES];
        new ChaCha20Poly1305(new byte[ChaCha20Poly1305.KEY_BYTES]).seal(0, new byte[0], sealed, 0, 0, sealed, 0);
    }

    /** Blocks until a world may be opened. Two threads that initialize Netty's classes at once could deadlock. */
    void await() {
        if (!sockets.isDone()) {
            // Meanwhile, build the curve's tables, which the first key needs.
            Identity.generate(new SecureRandom());
        }
        sockets.join();
    }
}
