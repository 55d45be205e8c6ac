package dev.starling.internal.junit.agent;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/** Announces each catch clause, so that a crashed task cannot stop its unwinding there. Finally blocks still run, and release their locks. */
final class CatchRewriter extends MethodVisitor {
    private record Range(Label start, Label end, Label handler, boolean typed) {}

    private final List<Range> ranges = new ArrayList<>();
    private final Set<Label> passed = new HashSet<>();
    private boolean atCatch;

    CatchRewriter(MethodVisitor next) {
        super(Opcodes.ASM9, next);
    }

    @Override
    public void visitTryCatchBlock(Label start, Label end, Label handler, @Nullable String type) {
        ranges.add(new Range(start, end, handler, type != null));
        super.visitTryCatchBlock(start, end, handler, type);
    }

    @Override
    public void visitLabel(Label label) {
        super.visitLabel(label);
        if (ranges.isEmpty()) {
            return;
        }
        passed.add(label);
        atCatch = false;
        for (Range range : ranges) {
            if (range.handler().equals(label)) {
                // A handler that covers itself would catch the error again forever.
                atCatch = range.typed() && !(passed.contains(range.start()) && !passed.contains(range.end()));
                if (!atCatch) {
                    return;
                }
            }
        }
    }

    /** A clause begins by storing or dropping the exception. The announcement must follow the stack map frame before that instruction. */
    private void announce() {
        if (atCatch) {
            atCatch = false;
            BridgeMethod.CATCH.call(mv);
        }
    }

    @Override
    public void visitVarInsn(int opcode, int index) {
        announce();
        super.visitVarInsn(opcode, index);
    }

    @Override
    public void visitInsn(int opcode) {
        announce();
        super.visitInsn(opcode);
    }
}
