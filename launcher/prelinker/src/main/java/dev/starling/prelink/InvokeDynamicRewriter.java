package dev.starling.prelink;

import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Replaces the invokedynamic instructions of one class whose behaviour is known with calls to generated private
 * methods.
 */
final class InvokeDynamicRewriter {
    private static final int FLAGS = ClassFile.ACC_PRIVATE | ClassFile.ACC_STATIC | ClassFile.ACC_SYNTHETIC;

    private record Added(String name, MethodTypeDesc type, Consumer<CodeBuilder> body) {}

    private final ClassModel model;
    private final List<Added> added = new ArrayList<>();

    private InvokeDynamicRewriter(ClassModel model) {
        this.model = model;
    }

    /**
     * Returns the rewritten class, or the original if it has no such instructions. The rewrite is therefore idempotent.
     */
    static byte[] rewrite(ClassFile classes, byte[] original) {
        ClassModel model = classes.parse(original);
        if (model.methods().stream().noneMatch(InvokeDynamicRewriter::hasKnownCall)) {
            return original;
        }
        InvokeDynamicRewriter calls = new InvokeDynamicRewriter(model);
        return classes.transformClass(
                model,
                ClassTransform.transformingMethodBodies(InvokeDynamicRewriter::hasKnownCall, calls::replace)
                        .andThen(ClassTransform.endHandler(calls::addMethods)));
    }

    private static boolean hasKnownCall(MethodModel method) {
        return method.code().stream()
                .flatMap(code -> code.elementStream())
                .anyMatch(element -> element instanceof InvokeDynamicInstruction call
                        && body(call).isPresent());
    }

    private static Optional<Consumer<CodeBuilder>> body(InvokeDynamicInstruction call) {
        return TypeSwitchGenerator.body(call).or(() -> RecordMethodGenerator.body(call));
    }

    private void replace(CodeBuilder code, CodeElement element) {
        if (element instanceof InvokeDynamicInstruction call) {
            body(call).ifPresentOrElse(body -> callPlainly(code, call, body), () -> code.with(call));
        } else {
            code.with(element);
        }
    }

    private void callPlainly(CodeBuilder code, InvokeDynamicInstruction call, Consumer<CodeBuilder> body) {
        Added method = new Added(call.name().stringValue() + "$" + added.size(), call.typeSymbol(), body);
        added.add(method);
        code.invokestatic(
                model.thisClass().asSymbol(),
                method.name(),
                method.type(),
                model.flags().has(AccessFlag.INTERFACE));
    }

    private void addMethods(ClassBuilder builder) {
        added.forEach(method -> builder.withMethodBody(method.name(), method.type(), FLAGS, method.body()));
    }
}
