package dev.starling.seed;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.net.RealWorld;
import dev.starling.peer.Peer;
import dev.starling.peer.World;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.time.Duration;
import java.util.Collections;
import java.util.Enumeration;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the library in a class loader of its own, as a servlet container does. */
@Tag("system")
class EmbeddingTest {
    private static final Duration UNLOAD_TIMEOUT = Duration.ofSeconds(8);

    /** Listens, dials and closes on the calling thread. */
    public static final class Application implements Runnable {
        @Override
        public void run() {
            try (World world = RealWorld.open()) {
                Seed.start(world, options -> options.listen("127.0.0.1:0"));
                Peer server = world.peer(options -> options.listen("/ip4/127.0.0.1/tcp/0/ws"));
                world.peer(options -> {}).connect(server.addresses().getFirst(), Duration.ofSeconds(30));
            }
        }
    }

    /**
     * Defines its own copy of each class of the test's class path, after applying a change to its bytes. It hides Netty's native library,
     * whose unloading would also unregister the native methods of the copy of Netty that the other tests in this JVM use.
     */
    private static final class Deployment extends ClassLoader {
        private static final ClassLoader SOURCE = EmbeddingTest.class.getClassLoader();

        private final UnaryOperator<byte[]> change;

        Deployment(UnaryOperator<byte[]> change) {
            super(getPlatformClassLoader());
            this.change = change;
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            try (InputStream in = SOURCE.getResourceAsStream(name.replace('.', '/') + ".class")) {
                if (in == null) {
                    throw new ClassNotFoundException(name);
                }
                byte[] code = change.apply(in.readAllBytes());
                return defineClass(name, code, 0, code.length);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        protected URL findResource(String name) {
            // The name of BouncyCastle's jar would claim a version that its changed classes do not have.
            return isNativeLibrary(name) || name.startsWith("org/bouncycastle/") ? null : SOURCE.getResource(name);
        }

        @Override
        protected Enumeration<URL> findResources(String name) throws IOException {
            return isNativeLibrary(name) ? Collections.emptyEnumeration() : SOURCE.getResources(name);
        }

        private static boolean isNativeLibrary(String name) {
            return name.startsWith("META-INF/native/");
        }

        void run() throws ReflectiveOperationException {
            ((Runnable) loadClass(Application.class.getName()).getConstructor().newInstance()).run();
        }
    }

    private static WeakReference<ClassLoader> deployAndClose() throws ReflectiveOperationException {
        Deployment deployment = new Deployment(code -> code);
        deployment.run();
        return new WeakReference<>(deployment);
    }

    /** The JDK softly caches the last record type that it has linked. It clears such references before it refuses an allocation. */
    private static void collectSoftReferences() {
        int tooMany = Math.clamp(Runtime.getRuntime().maxMemory() / Long.BYTES + 1, 0, Integer.MAX_VALUE - 8);
        assertThatThrownBy(() -> assertThat(new long[tooMany]).isEmpty()).isInstanceOf(OutOfMemoryError.class);
    }

    /** The timeout is below the interval of the HTTP server's watchdog. */
    @Test
    void a_closed_application_is_unloaded_while_its_thread_lives_on() throws Exception {
        WeakReference<ClassLoader> loader = deployAndClose();
        long endNs = System.nanoTime() + UNLOAD_TIMEOUT.toNanos();
        while (!loader.refersTo(null) && System.nanoTime() - endNs < 0) {
            collectSoftReferences();
            Thread.sleep(200);
        }
        assertThat(loader.get()).isNull();
    }

    @Test
    void an_old_bouncy_castle_is_rejected_with_advice() {
        // Renaming the method in all classes leaves a BouncyCastle that works, but lacks it.
        Deployment deployment = new Deployment(code -> {
            String text = new String(code, ISO_8859_1);
            return text.contains("dev/starling/")
                    ? code
                    : text.replace("decode255", "decode999").getBytes(ISO_8859_1);
        });
        assertThatThrownBy(deployment::run)
                .hasMessageContaining("BouncyCastle 1.84")
                .hasMessageContaining("bcprov-jdk15on");
    }
}
