package dev.starling.internal.junit.agent;

import java.lang.invoke.LambdaMetafactory;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/** Points the calls of the native clock methods, and the method references to them, at the {@link Bridge}. */
final class ClockCallRewriter extends MethodVisitor {
    private static final int FLAGS_ARGUMENT = 3;

    ClockCallRewriter(MethodVisitor next) {
        super(Opcodes.ASM9, next);
    }

    private static boolean isClock(String owner, String name) {
        return owner.equals(Bridge.SYSTEM) && Bridge.CLOCKS.contains(name);
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        super.visitMethodInsn(opcode, isClock(owner, name) ? Bridge.NAME : owner, name, descriptor, isInterface);
    }

    @Override
    public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
        Object[] rewritten = arguments.clone();
        for (int i = 0; i < arguments.length; i++) {
            if (arguments[i] instanceof Handle method
                    && isClock(method.getOwner(), method.getName())
                    && !isSerializable(bootstrap, arguments)) {
                rewritten[i] = new Handle(method.getTag(), Bridge.NAME, method.getName(), method.getDesc(), false);
            }
        }
        super.visitInvokeDynamicInsn(name, descriptor, bootstrap, rewritten);
    }

    /** The serialized form of a method reference names its target, and deserialization would reject the bridge. */
    private static boolean isSerializable(Handle bootstrap, Object[] arguments) {
        return bootstrap.getName().equals("altMetafactory")
                && ((int) arguments[FLAGS_ARGUMENT] & LambdaMetafactory.FLAG_SERIALIZABLE) != 0;
    }
}
