package dev.starling.internal.junit.agent;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.FieldVisitor;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/** What the rewriters must know about a class before they see its methods. */
final class ClassSurvey extends ClassVisitor {
    final Set<String> volatileFields = new HashSet<>();

    /** The number of local variables of each synchronized method, by its name and descriptor. */
    final Map<String, Integer> synchronizedMethods = new HashMap<>();

    ClassSurvey(ClassReader reader) {
        super(Opcodes.ASM9);
        reader.accept(this, ClassReader.SKIP_DEBUG);
    }

    @Override
    public @Nullable FieldVisitor visitField(
            int access, String name, String descriptor, @Nullable String signature, @Nullable Object value) {
        if ((access & Opcodes.ACC_VOLATILE) != 0) {
            volatileFields.add(name);
        }
        return null;
    }

    @Override
    public @Nullable MethodVisitor visitMethod(
            int access, String name, String descriptor, @Nullable String signature, String @Nullable [] exceptions) {
        if ((access & (Opcodes.ACC_SYNCHRONIZED | Opcodes.ACC_NATIVE | Opcodes.ACC_ABSTRACT))
                != Opcodes.ACC_SYNCHRONIZED) {
            return null;
        }
        return new MethodVisitor(Opcodes.ASM9) {
            @Override
            public void visitMaxs(int maxStack, int maxLocals) {
                synchronizedMethods.put(name.concat(descriptor), maxLocals);
            }
        };
    }
}
