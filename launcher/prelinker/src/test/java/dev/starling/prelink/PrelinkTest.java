package dev.starling.prelink;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PrelinkTest {
    private final Path folder;
    private final Path jar;

    PrelinkTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        jar = folder.resolve("starling-sample.jar");
        try (ZipOutputStream to = new ZipOutputStream(Files.newOutputStream(jar))) {
            for (Class<?> type : Sample.class.getNestMembers()) {
                to.putNextEntry(new ZipEntry(file(type)));
                try (InputStream in = type.getResourceAsStream("/" + file(type))) {
                    in.transferTo(to);
                }
            }
        }
    }

    private static String file(Class<?> type) {
        return type.getName().replace('.', '/') + ".class";
    }

    private void prelink() throws IOException {
        Prelink.main(new String[] {folder.toString()});
    }

    private List<String> dynamicCalls(Class<?> type) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            return ClassFile.of()
                    .parse(zip.getInputStream(zip.getEntry(file(type))).readAllBytes())
                    .methods()
                    .stream()
                    .flatMap(method -> method.code().orElseThrow().elementStream())
                    .filter(InvokeDynamicInstruction.class::isInstance)
                    .map(call -> ((InvokeDynamicInstruction) call).name().stringValue())
                    .toList();
        }
    }

    @Test
    void switches_and_records_answer_as_with_the_code_of_the_jdk() throws IOException, ReflectiveOperationException {
        prelink();
        try (URLClassLoader alone = new URLClassLoader(new URL[] {jar.toUri().toURL()}, null)) {
            Supplier<?> rewritten = (Supplier<?>)
                    alone.loadClass(Sample.class.getName()).getConstructor().newInstance();
            assertThat(rewritten.get()).isEqualTo(new Sample().get());
        }
    }

    @Test
    void only_texts_of_records_and_switches_over_constants_stay_dynamic() throws IOException {
        assertThat(dynamicCalls(Sample.Kinds.class)).contains("typeSwitch");
        prelink();
        assertThat(dynamicCalls(Sample.Kinds.class)).isEmpty();
        assertThat(dynamicCalls(Sample.Whole.class)).containsExactly("toString");
        assertThat(dynamicCalls(Sample.Constants.class)).containsExactly("typeSwitch");
    }

    @Test
    void a_second_time_changes_nothing() throws IOException {
        prelink();
        byte[] once = Files.readAllBytes(jar);
        prelink();
        assertThat(jar).hasBinaryContent(once);
    }

    @Test
    void jars_of_others_stay_as_they_are() throws IOException {
        byte[] original = Files.readAllBytes(jar);
        Path foreign = Files.write(folder.resolve("netty.jar"), original);
        prelink();
        assertThat(foreign).hasBinaryContent(original);
    }
}
