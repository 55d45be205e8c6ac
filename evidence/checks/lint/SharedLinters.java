import java.io.File;
import java.io.IOException;
import java.lang.instrument.Instrumentation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarFile;

/**
 * A Java agent that puts Error Prone and NullAway on the class path of Maven's JVM. javac gives each compilation a new class
 * loader for its plugins, so the JVM would otherwise load and optimize them again for every module. That loader asks the
 * class path first.
 */
public final class SharedLinters {
    private SharedLinters() {}

    /** Appends the jars of the class path that is stored in a file. */
    public static void premain(String classPathFile, Instrumentation jvm) throws IOException {
        for (String name : Files.readString(Path.of(classPathFile)).strip().split(File.pathSeparator)) {
            try (JarFile jar = new JarFile(name)) {
                jvm.appendToSystemClassLoaderSearch(jar);
            }
        }
    }
}
