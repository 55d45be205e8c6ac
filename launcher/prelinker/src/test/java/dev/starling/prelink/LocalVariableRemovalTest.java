package dev.starling.prelink;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.instruction.LineNumber;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Prelinks the prelinker's own main class, which has local variables and no code that another step would replace. */
final class LocalVariableRemovalTest {
    private static final String ENTRY = "dev/starling/prelink/Prelink.class";

    private final byte[] original;
    private final byte[] prelinked;

    LocalVariableRemovalTest(@TempDir Path folder) throws IOException {
        try (InputStream in = Prelink.class.getResourceAsStream("/" + ENTRY)) {
            original = in.readAllBytes();
        }
        Path jar = folder.resolve("starling-sample.jar");
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(jar))) {
            out.putNextEntry(new ZipEntry(ENTRY));
            out.write(original);
        }
        Prelink.main(new String[] {folder.toString()});
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            prelinked = zip.getInputStream(zip.getEntry(ENTRY)).readAllBytes();
        }
    }

    private static List<Integer> lineNumbers(byte[] classFile) {
        return ClassFile.of().parse(classFile).methods().stream()
                .flatMap(method -> method.code().orElseThrow().elementStream())
                .filter(LineNumber.class::isInstance)
                .map(line -> ((LineNumber) line).line())
                .toList();
    }

    @Test
    void the_names_of_local_variables_leave_the_constant_pool() {
        assertThat(new String(original, ISO_8859_1)).contains("LocalVariableTable", "classPath");
        assertThat(new String(prelinked, ISO_8859_1)).doesNotContain("LocalVariableTable", "classPath");
    }

    @Test
    void stack_traces_keep_the_source_file_and_its_line_numbers() {
        assertThat(lineNumbers(prelinked)).isNotEmpty().isEqualTo(lineNumbers(original));
        assertThat(new String(prelinked, ISO_8859_1)).contains("Prelink.java");
    }
}
