package dev.starling.internal.junit.agent;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/** Adds a local variable with an object to every stack map frame of a method, behind the method's own variables. */
final class ExtraLocal extends MethodVisitor {
    private final int slot;
    /** The method's own variables in its latest frame, to which a compressed frame is relative. */
    private final List<Object> locals = new ArrayList<>();

    ExtraLocal(MethodVisitor next, int slot, @Nullable String receiver, String descriptor) {
        super(Opcodes.ASM9, next);
        this.slot = slot;
        if (receiver != null) {
            locals.add(receiver);
        }
        for (Type parameter : Type.getArgumentTypes(descriptor)) {
            locals.add(
                    switch (parameter.getSort()) {
                        case Type.OBJECT, Type.ARRAY -> parameter.getInternalName();
                        case Type.LONG -> Opcodes.LONG;
                        case Type.DOUBLE -> Opcodes.DOUBLE;
                        case Type.FLOAT -> Opcodes.FLOAT;
                        default -> Opcodes.INTEGER;
                    });
        }
    }

    /** Returns the variables of a frame with the extra one. */
    static Object[] extend(List<Object> own, int slot) {
        List<Object> all = new ArrayList<>(own);
        int used = own.size();
        for (Object type : own) {
            used += type.equals(Opcodes.LONG) || type.equals(Opcodes.DOUBLE) ? 1 : 0;
        }
        for (; used < slot; used++) {
            all.add(Opcodes.TOP);
        }
        all.add("java/lang/Object");
        return all.toArray();
    }

    @Override
    public void visitFrame(int type, int count, Object @Nullable [] local, int depth, Object @Nullable [] stack) {
        if (type == Opcodes.F_FULL) {
            locals.clear();
        }
        if (type == Opcodes.F_CHOP) {
            locals.subList(locals.size() - count, locals.size()).clear();
        } else if ((type == Opcodes.F_FULL || type == Opcodes.F_APPEND) && count > 0) {
            locals.addAll(Arrays.asList(Objects.requireNonNull(local)).subList(0, count));
        }
        Object[] all = extend(locals, slot);
        super.visitFrame(Opcodes.F_FULL, all.length, all, depth, stack);
    }

    @Override
    public void visitMaxs(int maxStack, int maxLocals) {
        super.visitMaxs(maxStack, slot + 1);
    }
}
