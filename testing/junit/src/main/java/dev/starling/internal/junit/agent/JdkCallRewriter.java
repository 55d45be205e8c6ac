package dev.starling.internal.junit.agent;

import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/** Passes the calls to the {@link Bridge} by which concurrent code would depend on the real clock, the machine or identity hash codes. */
final class JdkCallRewriter extends MethodVisitor {
    private static final String HASH_SET = "java/util/HashSet";
    private static final String ORDERED_SET = "java/util/LinkedHashSet";

    private final String owner;
    private final boolean isApplication;

    JdkCallRewriter(MethodVisitor next, String owner, boolean isApplication) {
        super(Opcodes.ASM9, next);
        this.owner = owner;
        this.isApplication = isApplication;
    }

    /** A pool would interrupt its workers in the order of their identity hash codes. */
    private String ordered(String type) {
        return owner.equals("java/util/concurrent/ThreadPoolExecutor") && type.equals(HASH_SET) ? ORDERED_SET : type;
    }

    @Override
    public void visitTypeInsn(int opcode, String type) {
        super.visitTypeInsn(opcode, opcode == Opcodes.NEW ? ordered(type) : type);
    }

    @Override
    public void visitMethodInsn(int opcode, String type, String name, String descriptor, boolean isInterface) {
        if (BridgeMethod.FILE_POINTER.wraps(opcode, type, name)) {
            BridgeMethod.FILE_POINTER.call(mv);
        } else if (isApplication && BridgeMethod.IS_INTERRUPTED.wraps(opcode, type, name)) {
            BridgeMethod.IS_INTERRUPTED.call(mv);
        } else if (isApplication) {
            rewriteForApplication(opcode, type, name, descriptor, isInterface);
        } else if (BridgeMethod.PARK.wraps(opcode, type, name)) {
            BridgeMethod.PARK.call(mv);
        } else if (BridgeMethod.UNPARK.wraps(opcode, type, name)) {
            BridgeMethod.UNPARK.call(mv);
        } else if (BridgeMethod.MODIFIERS.wraps(opcode, type, name)) {
            BridgeMethod.MODIFIERS.call(mv);
        } else {
            super.visitMethodInsn(opcode, name.equals("<init>") ? ordered(type) : type, name, descriptor, isInterface);
            filterResult(type, name);
        }
    }

    private void rewriteForApplication(int opcode, String type, String name, String descriptor, boolean isInterface) {
        if (type.equals("java/lang/Thread") && (name.equals("yield") || name.equals("onSpinWait"))) {
            BridgeMethod.SPIN.call(mv);
        }
        super.visitMethodInsn(opcode, type, name, descriptor, isInterface);
        if (isProcessorCount(type, name)) {
            BridgeMethod.PROCESSORS.call(mv);
        }
    }

    private static boolean isProcessorCount(String type, String name) {
        return type.equals("java/lang/Runtime") && name.equals("availableProcessors");
    }

    private void filterResult(String type, String name) {
        boolean inForkJoinPool = owner.equals("java/util/concurrent/ForkJoinPool");
        if (type.equals(Bridge.SYSTEM) && Bridge.CLOCKS.contains(name)) {
            (name.equals("nanoTime") ? BridgeMethod.TIMER_NANOS : BridgeMethod.TIMER_MILLIS).call(mv);
        } else if (inForkJoinPool && (name.equals("getProbe") || name.equals("nextSecondarySeed"))) {
            BridgeMethod.PROBE.call(mv);
        } else if (inForkJoinPool && name.equals("threadId")) {
            BridgeMethod.THREAD_ID.call(mv);
        } else if ((inForkJoinPool || owner.equals("java/util/concurrent/Executors")) && isProcessorCount(type, name)) {
            BridgeMethod.PROCESSORS.call(mv);
        } else if (name.equals("newKeySet")
                && (owner.endsWith("/ThreadPerTaskExecutor") || owner.endsWith("/ThreadFlock"))) {
            BridgeMethod.THREAD_SET.call(mv);
        }
    }
}
