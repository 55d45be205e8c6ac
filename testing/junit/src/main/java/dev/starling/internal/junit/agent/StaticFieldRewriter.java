package dev.starling.internal.junit.agent;

import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/** Announces the uses of static fields, so that the run can report those through which nodes share state. */
final class StaticFieldRewriter extends MethodVisitor {
    StaticFieldRewriter(MethodVisitor next) {
        super(Opcodes.ASM9, next);
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
        super.visitFieldInsn(opcode, owner, name, descriptor);
        // Compilers and coverage tools begin the names of their own fields with a dollar sign.
        if ((opcode != Opcodes.GETSTATIC && opcode != Opcodes.PUTSTATIC)
                || name.startsWith("$")
                || ClassKind.isUntouched(owner)) {
            return;
        }
        if (opcode == Opcodes.GETSTATIC) {
            super.visitInsn(descriptor.length() == 1 ? Opcodes.ACONST_NULL : Opcodes.DUP);
        }
        super.visitLdcInsn(owner.replace('/', '.') + "." + name);
        (opcode == Opcodes.GETSTATIC ? BridgeMethod.READ_STATIC : BridgeMethod.WRITE_STATIC).call(mv);
    }

    @Override
    public void visitMaxs(int maxStack, int maxLocals) {
        super.visitMaxs(maxStack + 2, maxLocals);
    }
}
