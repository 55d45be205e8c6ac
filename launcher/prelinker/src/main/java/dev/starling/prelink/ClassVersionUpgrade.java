package dev.starling.prelink;

import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;

/**
 * Upgrades Java 5 class files to Java 8 by adding stack maps.
 *
 * <p>picocli is published as Java 5 bytecode, which the JVM's AOT cache refuses (remkop/picocli#1623). Each start would
 * load and verify about 170 of its classes from the jar.
 */
final class ClassVersionUpgrade {
    private ClassVersionUpgrade() {}

    /** Returns the upgraded class file, or the original if it is new enough. */
    static byte[] apply(ClassFile classes, byte[] original) {
        ClassModel model = classes.parse(original);
        if (model.majorVersion() >= ClassFile.JAVA_6_VERSION) {
            return original;
        }
        ClassTransform newVersion = (builder, element) -> builder.with(
                element instanceof ClassFileVersion ? ClassFileVersion.of(ClassFile.JAVA_8_VERSION, 0) : element);
        // By default, the class-file API would keep the missing stack maps of a method whose code is unchanged.
        return classes.withOptions(ClassFile.StackMapsOption.GENERATE_STACK_MAPS)
                .transformClass(
                        model, newVersion.andThen(ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL)));
    }
}
