package dev.starling.net.quic;

import dev.starling.net.socket.NativeAccess;
import dev.starling.net.tcp.LinkFault;
import io.netty.handler.codec.quic.Quic;
import io.netty.util.internal.PlatformDependent;
import org.jspecify.annotations.Nullable;

/** The native library of quiche and BoringSSL. Loading it takes longer than the rest of a peer's start. Thread-safe. */
final class QuicLibrary {
    private QuicLibrary() {}

    /** Returns why the library cannot be loaded, or null. It is not loaded if the class path has one for this platform. */
    static @Nullable String probe() {
        return NativeAccess.isEnabledFor(Quic.class) && isOnClassPath() ? null : load();
    }

    /** Loads the library unless it is loaded. Returns why that is impossible, or null. */
    static @Nullable String load() {
        if (!NativeAccess.isEnabledFor(Quic.class)) {
            return "QUIC needs native code, which this JVM may not load; start it with --enable-native-access="
                    + (Quic.class.getModule().isNamed() ? Quic.class.getModule().getName() : "ALL-UNNAMED");
        }
        if (Quic.isAvailable()) {
            return null;
        }
        return "there is no QUIC for this platform (" + System.getProperty("os.name") + ", "
                + System.getProperty("os.arch") + "): " + LinkFault.text(Quic.unavailabilityCause())
                + (isOnClassPath()
                        ? "; the library needs glibc on Linux, and a temporary folder that permits executable files"
                                + " (-Dio.netty.native.workdir=DIR)"
                        : "; add io.netty:netty-codec-native-quic with its classifier");
    }

    private static boolean isOnClassPath() {
        String name = System.mapLibraryName(
                "netty_quiche42_" + PlatformDependent.normalizedOs() + "_" + PlatformDependent.normalizedArch());
        ClassLoader loader = Quic.class.getClassLoader();
        return loader != null && loader.getResource("META-INF/native/" + name.replace(".dylib", ".jnilib")) != null;
    }
}
