package dev.starling.prelink;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Prelinks the published jars of picocli and BouncyCastle. */
final class LibraryJarsTest {
    private final Path folder;

    LibraryJarsTest(@TempDir Path folder) {
        this.folder = folder;
    }

    private static Path jarOf(Class<?> type) throws URISyntaxException {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }

    private Path prelinkedCopy(Path original) throws IOException {
        Path copy = Files.copy(original, folder.resolve(original.getFileName()));
        Prelink.main(new String[] {folder.toString()});
        return copy;
    }

    private static List<String> entries(Path jar) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            return zip.stream().map(ZipEntry::getName).toList();
        }
    }

    @Test
    void every_class_of_picocli_is_upgraded_and_passes_the_verifier() throws Exception {
        Path original = jarOf(CommandLine.class);
        Path jar = prelinkedCopy(original);

        assertThat(entries(jar)).isEqualTo(entries(original));
        try (ZipFile zip = new ZipFile(jar.toFile());
                URLClassLoader alone = new URLClassLoader(new URL[] {jar.toUri().toURL()}, null)) {
            List<String> classes = entries(jar).stream()
                    .filter(name -> name.startsWith("picocli/") && name.endsWith(".class"))
                    .toList();
            assertThat(classes).hasSizeGreaterThan(200);
            for (String name : classes) {
                byte[] bytes = zip.getInputStream(zip.getEntry(name)).readAllBytes();
                assertThat(ClassFile.of().parse(bytes).majorVersion()).isEqualTo(ClassFile.JAVA_8_VERSION);
                // Initializing a class links it, and linking runs the verifier.
                Class<?> loaded = Class.forName(name.replace(".class", "").replace('/', '.'), true, alone);
                assertThat(loaded.getClassLoader()).isSameAs(alone);
            }
        }
    }

    @Test
    void bouncy_castle_loses_its_signature_and_provider_but_keeps_the_low_level_api() throws Exception {
        Path original = jarOf(SHA256Digest.class);
        assertThat(entries(original)).anyMatch(name -> name.endsWith(".SF"));

        Path jar = prelinkedCopy(original);

        assertThat(entries(jar))
                .noneMatch(name -> name.endsWith(".SF") || name.startsWith("org/bouncycastle/jce/"))
                .contains("org/bouncycastle/math/ec/rfc8032/Ed25519.class");
        try (URLClassLoader alone = new URLClassLoader(new URL[] {jar.toUri().toURL()}, null)) {
            Class<?> digest = alone.loadClass(SHA256Digest.class.getName());
            assertThat(digest.getSigners()).isNull();
            assertThat(digest.getConstructor().newInstance()).isNotNull();
        }
    }
}
