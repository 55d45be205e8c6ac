package dev.starling.internal.junit.scope;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/** Defines the project's own classes and those of some libraries again, with new static fields. All others come from its parent. */
public final class FreshClassLoader extends ClassLoader {
    /** The test and the node's program must agree on these classes. */
    private static final List<String> SHARED = List.of("java.", "dev.starling.", "org.junit.", "org.opentest4j.");

    static {
        registerAsParallelCapable();
    }

    private final ClassLoader parent;
    private final List<String> packages;

    /** Creates a loader. The packages include those below them. */
    public FreshClassLoader(ClassLoader parent, List<String> packages) {
        super(parent);
        this.parent = parent;
        this.packages = packages.stream().map(name -> name + ".").toList();
        setDefaultAssertionStatus(FreshClassLoader.class.desiredAssertionStatus());
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            // This does not initialize the original class.
            Class<?> original = parent.loadClass(name);
            return isFresh(original) ? defineAgain(original) : original;
        }
    }

    private boolean isFresh(Class<?> type) {
        return SHARED.stream().noneMatch(type.getName()::startsWith)
                && !Caller.isJdk(type.getModule())
                && (Caller.isInFolder(type) || packages.stream().anyMatch(type.getName()::startsWith));
    }

    private Class<?> defineAgain(Class<?> original) throws ClassNotFoundException {
        String name = original.getName();
        try (InputStream in = parent.getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) {
                // A tool has generated the class.
                return original;
            }
            byte[] bytes = in.readAllBytes();
            return defineClass(name, bytes, 0, bytes.length, original.getProtectionDomain());
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
