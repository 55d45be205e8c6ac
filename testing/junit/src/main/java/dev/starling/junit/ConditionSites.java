package dev.starling.junit;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * The calls of {@code Simulation.sometimes} in a test method and in its lambda expressions. A call in a branch that no run takes marks
 * no condition, so only the class file shows that the test expects it.
 */
final class ConditionSites extends ClassVisitor {
    private static final String SIMULATION = Type.getInternalName(Simulation.class);

    private final Method test;
    private final Set<String> sites = new HashSet<>();

    private ConditionSites(Method test) {
        super(Opcodes.ASM9);
        this.test = test;
    }

    /** Returns the sites in the form of {@link #caller}. There are none if the class has no file or no line numbers. */
    static Set<String> of(Method test) throws IOException {
        Class<?> type = test.getDeclaringClass();
        ConditionSites finder = new ConditionSites(test);
        try (InputStream file = type.getResourceAsStream("/" + Type.getInternalName(type) + ".class")) {
            if (file != null) {
                new ClassReader(file).accept(finder, ClassReader.SKIP_FRAMES);
            }
        }
        return finder.sites;
    }

    /** Returns the site that has called the method which calls this one. */
    static String caller() {
        StackWalker.StackFrame frame = StackWalker.getInstance()
                .walk(frames -> frames.skip(2).findFirst())
                .orElseThrow();
        return site(frame.getClassName(), frame.getLineNumber());
    }

    private static String site(String className, int line) {
        return className + ":" + line;
    }

    @Override
    public @Nullable MethodVisitor visitMethod(
            int access, String name, String descriptor, @Nullable String signature, String @Nullable [] exceptions) {
        // javac names a lambda expression lambda$test$0, and Kotlin names it test$lambda$0.
        if (!List.of(name.split("\\$", -1)).contains(test.getName())) {
            return null;
        }
        return new MethodVisitor(Opcodes.ASM9) {
            private int line;

            @Override
            public void visitLineNumber(int number, Label start) {
                line = number;
            }

            @Override
            public void visitMethodInsn(int opcode, String owner, String method, String type, boolean isInterface) {
                if (line > 0 && owner.equals(SIMULATION) && method.equals("sometimes")) {
                    sites.add(site(test.getDeclaringClass().getName(), line));
                }
            }
        };
    }
}
