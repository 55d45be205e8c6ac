package dev.starling.prelink;

import java.lang.classfile.CodeBuilder;
import java.lang.classfile.Label;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.constant.ClassDesc;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Generates a sequence of {@code instanceof} tests for a type {@code switch}, following the contract of
 * {@code SwitchBootstraps.typeSwitch}.
 */
final class TypeSwitchGenerator {
    private static final ClassDesc BOOTSTRAPS = ClassDesc.of("java.lang.runtime.SwitchBootstraps");
    private static final int SELECTOR = 0;
    /** The parameter with the first case to test, which is the one after a case whose guard failed. */
    private static final int RESTART = 1;

    private TypeSwitchGenerator() {}

    /**
     * Returns the body of an equivalent static method, or empty for other calls and for switches with constant cases.
     */
    static Optional<Consumer<CodeBuilder>> body(InvokeDynamicInstruction call) {
        boolean overTypes = call.bootstrapMethod().owner().equals(BOOTSTRAPS)
                && call.bootstrapMethod().methodName().equals("typeSwitch")
                && !call.typeSymbol().parameterType(SELECTOR).isPrimitive()
                && call.bootstrapArgs().stream().allMatch(one -> one instanceof ClassDesc type && !type.isPrimitive());
        if (!overTypes) {
            return Optional.empty();
        }
        List<ClassDesc> cases =
                call.bootstrapArgs().stream().map(ClassDesc.class::cast).toList();
        return Optional.of(code -> firstMatch(code, cases));
    }

    private static void firstMatch(CodeBuilder code, List<ClassDesc> cases) {
        Label present = code.newLabel();
        code.aload(SELECTOR).ifnonnull(present).iconst_m1().ireturn().labelBinding(present);
        for (int index = 0; index < cases.size(); index++) {
            Label next = code.newLabel();
            code.aload(SELECTOR).instanceOf(cases.get(index)).ifeq(next);
            code.iload(RESTART).loadConstant(index).if_icmpgt(next);
            code.loadConstant(index).ireturn().labelBinding(next);
        }
        code.loadConstant(cases.size()).ireturn();
    }
}
