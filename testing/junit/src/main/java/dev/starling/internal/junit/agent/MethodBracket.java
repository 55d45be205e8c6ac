package dev.starling.internal.junit.agent;

import java.util.List;
import java.util.function.Consumer;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/** Puts code before a method's own, and after it however it ends. */
final class MethodBracket extends MethodVisitor {
    private final Consumer<MethodVisitor> before;
    private final Consumer<MethodVisitor> after;
    /** The local variables that {@code after} needs. */
    private final Object[] locals;

    private final boolean hasFrames;
    private final Label prologue = new Label();
    private final Label start = new Label();
    private boolean hasLine;

    private MethodBracket(
            MethodVisitor next,
            Consumer<MethodVisitor> before,
            Consumer<MethodVisitor> after,
            Object[] locals,
            boolean hasFrames) {
        super(Opcodes.ASM9, next);
        this.before = before;
        this.after = after;
        this.locals = locals;
        this.hasFrames = hasFrames;
    }

    static MethodVisitor initializer(MethodVisitor next, boolean hasFrames) {
        return new MethodBracket(
                next,
                BridgeMethod.BEGIN_INITIALIZER::call,
                BridgeMethod.END_INITIALIZER::call,
                new Object[0],
                hasFrames);
    }

    /**
     * Turns a synchronized method into one with a synchronized block, because the JVM takes a method's monitor before any hook runs.
     * HotSpot compiles the method only if the entry and the exit use the same local variable.
     *
     * @param slot the first local variable that the method does not use
     */
    static MethodVisitor monitor(
            MethodVisitor next, String owner, boolean isStatic, String descriptor, int slot, boolean hasFrames) {
        Consumer<MethodVisitor> enter = code -> {
            if (isStatic) {
                code.visitLdcInsn(Type.getObjectType(owner));
            } else {
                code.visitVarInsn(Opcodes.ALOAD, 0);
            }
            code.visitInsn(Opcodes.DUP);
            code.visitVarInsn(Opcodes.ASTORE, slot);
            code.visitInsn(Opcodes.MONITORENTER);
        };
        Consumer<MethodVisitor> exit = code -> {
            code.visitVarInsn(Opcodes.ALOAD, slot);
            code.visitInsn(Opcodes.MONITOREXIT);
        };
        MethodVisitor bracket = new MethodBracket(next, enter, exit, ExtraLocal.extend(List.of(), slot), hasFrames);
        return new ExtraLocal(bracket, slot, isStatic ? null : owner, descriptor);
    }

    @Override
    public void visitCode() {
        super.visitCode();
        super.visitLabel(prologue);
        before.accept(mv);
        super.visitLabel(start);
    }

    /** The prologue gets the method's first line, so that a report can name where a task waits for the monitor. */
    @Override
    public void visitLineNumber(int line, Label label) {
        if (!hasLine) {
            hasLine = true;
            super.visitLineNumber(line, prologue);
        }
        super.visitLineNumber(line, label);
    }

    @Override
    public void visitInsn(int opcode) {
        if (opcode >= Opcodes.IRETURN && opcode <= Opcodes.RETURN) {
            after.accept(mv);
        }
        super.visitInsn(opcode);
    }

    /** The handler comes last in the table, so the method's own take precedence. */
    @Override
    public void visitMaxs(int maxStack, int maxLocals) {
        Label end = new Label();
        super.visitTryCatchBlock(start, end, end, null);
        super.visitLabel(end);
        if (hasFrames) {
            super.visitFrame(Opcodes.F_FULL, locals.length, locals, 1, new Object[] {"java/lang/Throwable"});
        }
        after.accept(mv);
        super.visitInsn(Opcodes.ATHROW);
        super.visitMaxs(maxStack + 2, maxLocals);
    }
}
