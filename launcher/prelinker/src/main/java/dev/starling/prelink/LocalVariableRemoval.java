package dev.starling.prelink;

import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;

/**
 * Removes the names and types of local variables from a class, and keeps its line numbers.
 *
 * <p>These tables are for debuggers, but the JVM keeps them in memory for every loaded class. Without them, the message
 * of a {@link NullPointerException} gives a local variable's number instead of its name.
 */
final class LocalVariableRemoval {
    private LocalVariableRemoval() {}

    static byte[] apply(ClassFile classes, byte[] original) {
        // A shared constant pool would keep the removed names.
        ClassFile compact = classes.withOptions(
                ClassFile.DebugElementsOption.DROP_DEBUG, ClassFile.ConstantPoolSharingOption.NEW_POOL);
        return compact.transformClass(
                compact.parse(original), ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL));
    }
}
