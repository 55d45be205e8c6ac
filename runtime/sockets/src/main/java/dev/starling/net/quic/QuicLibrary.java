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
        boolean modular = Quic.class.getModule().isNamed();
        if (!NativeAccess.isEnabledFor(Quic.class)) {
            // Netty's common module makes the call that loads the library.
            return "QUIC needs native code, which this JVM may not load; start it with --enable-native-access="
                    + (modular ? Quic.class.getModule().getName() + ",io.netty.common" : "ALL-UNNAMED")
                    + (modular && !isOnClassPath() ? ", and " + moduleRemedy() : "");
        }
        if (modular && !isOnClassPath() && !Quic.isAvailable()) {
            return "QUIC's native library is in none of the resolved modules; " + moduleRemedy();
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

    /** No module can require the library's module, because its name depends on the platform. */
    private static String moduleRemedy() {
        return "pass --add-modules io.netty.codec.quic." + PlatformDependent.normalizedOs() + "."
                + PlatformDependent.normalizedArch() + " to java, and for an image also to jlink (that module is in"
                + " io.netty:netty-codec-native-quic)";
    }

    private static boolean isOnClassPath() {
        String name = System.mapLibraryName(
                "netty_quiche42_" + PlatformDependent.normalizedOs() + "_" + PlatformDependent.normalizedArch());
        ClassLoader loader = Quic.class.getClassLoader();
        return loader != null && loader.getResource("META-INF/native/" + name.replace(".dylib", ".jnilib")) != null;
    }
}
