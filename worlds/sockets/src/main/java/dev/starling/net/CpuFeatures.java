package dev.starling.net;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/** Detects the CPU features that decide which cipher implementation is faster. */
final class CpuFeatures {
    private static final Path LINUX = Path.of("/proc/cpuinfo");
    /** The number of bytes that covers the first processor's entry. A machine may list hundreds. */
    private static final int BYTES = 8192;

    private CpuFeatures() {}

    /**
     * Returns whether the JDK computes Poly1305 with vector instructions. It does on ARM, and on x86 with one of the
     * two IFMA extensions. Few x86 laptops have one, so the answer is false if the features are unknown.
     */
    static boolean hasVectorPoly1305() {
        String architecture = System.getProperty("os.arch", "").toLowerCase(Locale.ROOT);
        boolean x86 = architecture.equals("amd64") || architecture.equals("x86_64");
        return !x86 || hasVectors(firstOf(LINUX));
    }

    static boolean hasVectors(String processor) {
        return processor.contains(" avx512ifma") || processor.contains(" avx_ifma");
    }

    private static String firstOf(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return new String(in.readNBytes(BYTES), StandardCharsets.US_ASCII);
        } catch (IOException notLinux) {
            return "";
        }
    }
}
