package dev.starling.internal.junit.agent;

import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/** Announces the entries of monitors and their notifications. The real instructions still execute. */
final class MonitorRewriter extends MethodVisitor {
    MonitorRewriter(MethodVisitor next) {
        super(Opcodes.ASM9, next);
    }

    @Override
    public void visitInsn(int opcode) {
        if (opcode == Opcodes.MONITORENTER) {
            announce(BridgeMethod.ENTER_MONITOR);
        }
        super.visitInsn(opcode);
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        // Both methods are final, so no other class has their names and descriptor.
        if (opcode != Opcodes.INVOKESTATIC && descriptor.equals("()V")) {
            if (name.equals("notify")) {
                announce(BridgeMethod.NOTIFY_ONE);
            } else if (name.equals("notifyAll")) {
                announce(BridgeMethod.NOTIFY_EVERY);
            }
        }
        super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
    }

    private void announce(BridgeMethod event) {
        super.visitInsn(Opcodes.DUP);
        event.call(mv);
    }

    @Override
    public void visitMaxs(int maxStack, int maxLocals) {
        super.visitMaxs(maxStack + 1, maxLocals);
    }
}
