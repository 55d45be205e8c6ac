package dev.starling.internal.junit.threads;

import dev.starling.internal.junit.scope.FreshClassLoader;
import dev.starling.internal.junit.scope.RunScope;
import java.io.File;
import java.io.IOException;
import java.io.Serializable;
import java.lang.invoke.MethodHandleInfo;
import java.lang.invoke.MethodType;
import java.lang.invoke.SerializedLambda;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import java.util.zip.ZipFile;

/** Runs the code of a lambda expression in a new class loader at each start of a node. */
public final class FreshStart {
    private static final String ADVICE =
            "; call a static method from it, and pass only objects of the JDK and of Starling, such as a local variable with a List";

    /** The folders of the packages that exist, so that each seed need not search the jars again. */
    private static final Map<String, Boolean> FOUND = new ConcurrentHashMap<>();

    private final Class<?> kind;
    private final SerializedLambda lambda;
    private final List<String> packages;

    public FreshStart(Serializable program, List<String> packages) {
        kind = program.getClass();
        lambda = describe(program);
        this.packages = packages;
        if (lambda.getImplMethodKind() != MethodHandleInfo.REF_invokeStatic) {
            throw new IllegalArgumentException("a program with fresh classes cannot use an instance of "
                    + lambda.getImplClass().replace('/', '.') + ADVICE);
        }
        for (String name : packages) {
            if (name.isEmpty() || name.contains("/") || !exists(name.replace('.', '/') + "/", kind.getClassLoader())) {
                throw new IllegalArgumentException("there is no package \"" + name
                        + "\" on the test's class path; write the name of a library's package, such as org.h2");
            }
        }
    }

    /** Searches outside the run, which would report the jars as real files. */
    private static boolean exists(String folder, ClassLoader loader) {
        Optional<RunScope> run = Optional.ofNullable(RunScope.current());
        run.ifPresent(RunScope::leave);
        try {
            return FOUND.computeIfAbsent(folder, absent -> isOnClassPath(folder, loader) ? true : null) != null;
        } finally {
            run.ifPresent(RunScope::enter);
        }
    }

    private static boolean isOnClassPath(String folder, ClassLoader loader) {
        // A jar need not have entries for its folders.
        return loader.getResource(folder) != null
                || Stream.of("java.class.path", "jdk.module.path")
                        .flatMap(key -> Stream.of(System.getProperty(key, "").split(File.pathSeparator, -1)))
                        .anyMatch(jar -> jar.endsWith(".jar") && isInJar(folder, jar));
    }

    private static boolean isInJar(String folder, String jar) {
        try (ZipFile entries = new ZipFile(jar)) {
            return entries.stream().anyMatch(entry -> entry.getName().startsWith(folder));
        } catch (IOException unreadable) {
            // The class loader skips such an entry too.
            return false;
        }
    }

    private static SerializedLambda describe(Serializable program) {
        try {
            Method writeReplace = program.getClass().getDeclaredMethod("writeReplace");
            writeReplace.setAccessible(true);
            return (SerializedLambda) writeReplace.invoke(program);
        } catch (ReflectiveOperationException | ClassCastException e) {
            throw new IllegalArgumentException(
                    "a program with fresh classes must be a lambda expression or a reference to a static method, not "
                            + program.getClass().getName(),
                    e);
        }
    }

    /** Calls the lambda expression with its one argument. */
    public void run(Object node) throws Exception {
        ClassLoader loader = new FreshClassLoader(kind.getClassLoader(), packages);
        Thread.currentThread().setContextClassLoader(loader);
        Method method = Class.forName(lambda.getImplClass().replace('/', '.'), false, loader)
                .getDeclaredMethod(
                        lambda.getImplMethodName(),
                        MethodType.fromMethodDescriptorString(lambda.getImplMethodSignature(), loader)
                                .parameterArray());
        List<Object> arguments = new ArrayList<>();
        for (int i = 0; i < lambda.getCapturedArgCount(); i++) {
            Class<?> type = method.getParameterTypes()[i];
            if (loader.equals(type.getClassLoader())) {
                throw new IllegalArgumentException(
                        "a program with fresh classes cannot use the test's instance of " + type.getName() + ADVICE);
            }
            arguments.add(lambda.getCapturedArg(i));
        }
        arguments.add(node);
        method.setAccessible(true);
        try {
            method.invoke(null, arguments.toArray());
        } catch (InvocationTargetException e) {
            if (e.getTargetException() instanceof Error error) {
                throw error;
            }
            throw e.getTargetException() instanceof Exception exception ? exception : e;
        }
    }
}
