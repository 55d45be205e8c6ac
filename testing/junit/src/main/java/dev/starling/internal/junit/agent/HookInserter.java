package dev.starling.internal.junit.agent;

import java.lang.reflect.InvocationHandler;
import java.util.Map;
import java.util.Objects;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * Inserts a {@link Hook} into a method. The code uses no local variable, so the method's own stack map frames stay valid. It is equivalent to:
 *
 * <pre>{@code
 * InvocationHandler handler = handlers == null ? null : handlers.apply(index);
 * Object result = handler == null ? null : handler.invoke(this, null, new Object[] {arguments});
 * if (result != null) return (ReturnType) result;
 * }</pre>
 */
final class HookInserter extends MethodVisitor {
    private static final String OBJECT = "java/lang/Object";
    private static final String HANDLER = Type.getInternalName(InvocationHandler.class);
    private static final int STACK_SLOTS = 8;
    private static final Map<Type, Class<?>> BOXES = Map.of(
            Type.BOOLEAN_TYPE, Boolean.class,
            Type.INT_TYPE, Integer.class,
            Type.LONG_TYPE, Long.class,
            Type.DOUBLE_TYPE, Double.class);

    private final int index;
    private final String field;
    private final boolean isStatic;
    private final boolean isConstructor;
    private final Type type;
    private final boolean hasFrames;

    HookInserter(
            MethodVisitor next,
            int index,
            String field,
            int access,
            String name,
            String descriptor,
            boolean hasFrames) {
        super(Opcodes.ASM9, next);
        this.index = index;
        this.field = field;
        this.hasFrames = hasFrames;
        isStatic = (access & Opcodes.ACC_STATIC) != 0;
        isConstructor = name.equals("<init>");
        type = Type.getMethodType(descriptor);
    }

    @Override
    public void visitCode() {
        super.visitCode();
        if (isConstructor) {
            return;
        }
        Label original = new Label();
        loadHandlers();
        jumpIfNull(original);
        selectHandler();
        jumpIfNull(original);
        invokeHandler();
        jumpIfNull(original);
        returnResult();
        super.visitLabel(original);
        if (hasFrames) {
            super.visitFrame(Opcodes.F_SAME1, 0, null, 1, new Object[] {OBJECT});
        }
        super.visitInsn(Opcodes.POP);
    }

    /** The hook of a constructor applies {@linkplain Hook#everywhere everywhere}, so it needs no branch. */
    @Override
    public void visitInsn(int opcode) {
        if (isConstructor && opcode == Opcodes.RETURN) {
            loadHandlers();
            selectHandler();
            invokeHandler();
            super.visitInsn(Opcodes.POP);
        }
        super.visitInsn(opcode);
    }

    @Override
    public void visitMaxs(int maxStack, int maxLocals) {
        super.visitMaxs(maxStack + STACK_SLOTS, maxLocals);
    }

    private void loadHandlers() {
        super.visitFieldInsn(Opcodes.GETSTATIC, Bridge.NAME, field, Bridge.HANDLERS_TYPE);
    }

    private void selectHandler() {
        super.visitIntInsn(Opcodes.SIPUSH, index);
        super.visitMethodInsn(
                Opcodes.INVOKEINTERFACE, "java/util/function/IntFunction", "apply", "(I)Ljava/lang/Object;", true);
    }

    private void jumpIfNull(Label target) {
        super.visitInsn(Opcodes.DUP);
        super.visitJumpInsn(Opcodes.IFNULL, target);
    }

    private void invokeHandler() {
        super.visitTypeInsn(Opcodes.CHECKCAST, HANDLER);
        if (isStatic) {
            super.visitInsn(Opcodes.ACONST_NULL);
        } else {
            super.visitVarInsn(Opcodes.ALOAD, 0);
        }
        super.visitInsn(Opcodes.ACONST_NULL);
        Type[] parameters = type.getArgumentTypes();
        super.visitIntInsn(Opcodes.SIPUSH, parameters.length);
        super.visitTypeInsn(Opcodes.ANEWARRAY, OBJECT);
        int slot = isStatic ? 0 : 1;
        for (int i = 0; i < parameters.length; i++) {
            Type parameter = parameters[i];
            super.visitInsn(Opcodes.DUP);
            super.visitIntInsn(Opcodes.SIPUSH, i);
            super.visitVarInsn(parameter.getOpcode(Opcodes.ILOAD), slot);
            if (isPrimitive(parameter)) {
                Type box = box(parameter);
                super.visitMethodInsn(
                        Opcodes.INVOKESTATIC,
                        box.getInternalName(),
                        "valueOf",
                        Type.getMethodDescriptor(box, parameter),
                        false);
            }
            super.visitInsn(Opcodes.AASTORE);
            slot += parameter.getSize();
        }
        super.visitMethodInsn(
                Opcodes.INVOKEINTERFACE,
                HANDLER,
                "invoke",
                "(Ljava/lang/Object;Ljava/lang/reflect/Method;[Ljava/lang/Object;)Ljava/lang/Object;",
                true);
    }

    private void returnResult() {
        Type result = type.getReturnType();
        if (result.equals(Type.VOID_TYPE)) {
            super.visitInsn(Opcodes.POP);
        } else if (isPrimitive(result)) {
            String box = box(result).getInternalName();
            super.visitTypeInsn(Opcodes.CHECKCAST, box);
            super.visitMethodInsn(
                    Opcodes.INVOKEVIRTUAL,
                    box,
                    result.getClassName().concat("Value"),
                    Type.getMethodDescriptor(result),
                    false);
        } else {
            super.visitTypeInsn(Opcodes.CHECKCAST, result.getInternalName());
        }
        super.visitInsn(result.getOpcode(Opcodes.IRETURN));
    }

    private static boolean isPrimitive(Type type) {
        return type.getSort() != Type.OBJECT && type.getSort() != Type.ARRAY;
    }

    private static Type box(Type primitive) {
        return Type.getType(Objects.requireNonNull(BOXES.get(primitive), primitive.getClassName()));
    }
}
