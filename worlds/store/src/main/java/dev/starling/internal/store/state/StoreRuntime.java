package dev.starling.internal.store.state;

import dev.starling.identity.Identity;
import dev.starling.internal.host.platform.Uninterruptibly;
import dev.starling.internal.host.store.VirtualDisk;
import dev.starling.peer.Pending;
import dev.starling.peer.World;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/** The clock, thread and randomness of a state folder: the JDK's own, or those of the simulation whose disk holds the folder. */
interface StoreRuntime {
    static StoreRuntime of(Path folder) {
        return folder.getFileSystem() instanceof VirtualDisk disk
                ? new Simulated(disk.world(), disk.crashWatch())
                : System::nanoTime;
    }

    long nowNs();

    default Lock newLock() {
        return new ReentrantLock();
    }

    default Identity newIdentity() {
        return Identity.generate(new SecureRandom());
    }

    /** Runs two steps in order in the background, and returns an action that waits for their end. */
    default Runnable start(String name, Runnable load, Runnable write) {
        Thread thread = Thread.ofPlatform().name(name).daemon().start(() -> {
            load.run();
            write.run();
        });
        return () -> Uninterruptibly.await(thread::join);
    }

    /** Returns whether a simulated crash has ended the process. */
    default boolean crashed() {
        return false;
    }

    /** Loading takes no virtual time, so it needs no task. */
    record Simulated(World world, BooleanSupplier crashWatch) implements StoreRuntime {
        @Override
        public long nowNs() {
            return world.elapsed().toNanos();
        }

        @Override
        public Lock newLock() {
            return world.newLock();
        }

        @Override
        public Identity newIdentity() {
            return world.newIdentity();
        }

        @Override
        public Runnable start(String name, Runnable load, Runnable write) {
            Pending<Boolean> ended = world.pending();
            load.run();
            world.spawn(name, () -> {
                write.run();
                ended.complete(true);
            });
            return () -> {
                if (!crashed()) {
                    ended.await(ChronoUnit.FOREVER.getDuration());
                }
            };
        }

        @Override
        public boolean crashed() {
            return crashWatch.getAsBoolean();
        }
    }
}
