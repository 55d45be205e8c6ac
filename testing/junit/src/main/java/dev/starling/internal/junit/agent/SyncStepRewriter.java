package dev.starling.internal.junit.agent;

import java.util.List;
import java.util.Set;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/** Announces the instructions by which the application's threads communicate, so that the schedule can switch tasks before them. */
final class SyncStepRewriter extends MethodVisitor {
    private static final int STACK_SLOTS = 3;
    private static final List<String> THREAD_SAFE = List.of(
            "java/util/concurrent/",
            "com/github/benmanes/caffeine/cache/",
            "com/google/common/cache/",
            "com/google/common/util/concurrent/",
            "java/lang/StringBuffer",
            "java/lang/invoke/VarHandle",
            "java/util/Hashtable",
            "java/util/Vector");
    private static final Set<String> NOT_SHARED =
            Set.of("java/util/concurrent/TimeUnit", "java/util/concurrent/ThreadLocalRandom");

    /** Only the receiver tells whether a call through one of these interfaces is thread-safe. */
    private static final Set<String> COLLECTIONS = Set.of(
            "java/util/Collection",
            "java/util/Deque",
            "java/util/List",
            "java/util/Map",
            "java/util/NavigableMap",
            "java/util/NavigableSet",
            "java/util/Queue",
            "java/util/Set",
            "java/util/SortedMap",
            "java/util/SortedSet");

    /** The instructions that copy a receiver from below 0 to 3 arguments to the top of the stack. */
    private static final List<List<Integer>> RECEIVER_COPIES = List.of(
            List.of(Opcodes.DUP),
            List.of(Opcodes.SWAP, Opcodes.DUP_X1),
            List.of(Opcodes.DUP2_X1, Opcodes.POP2, Opcodes.DUP_X2),
            List.of(Opcodes.DUP2_X2, Opcodes.POP2, Opcodes.DUP2_X2, Opcodes.POP));

    private final String owner;
    private final String method;
    private final Set<String> volatileFields;
    private int sites;

    SyncStepRewriter(MethodVisitor next, String owner, String method, Set<String> volatileFields) {
        super(Opcodes.ASM9, next);
        this.owner = owner;
        this.method = method;
        this.volatileFields = volatileFields;
    }

    private void announce(BridgeMethod event) {
        super.visitLdcInsn(owner + "." + method + " " + sites++);
        event.call(mv);
    }

    @Override
    public void visitInsn(int opcode) {
        if (opcode == Opcodes.MONITORENTER) {
            announce(BridgeMethod.SYNC_STEP);
        }
        super.visitInsn(opcode);
    }

    @Override
    public void visitFieldInsn(int opcode, String type, String name, String descriptor) {
        if (type.equals(owner) && volatileFields.contains(name)) {
            announce(BridgeMethod.SYNC_STEP);
        }
        super.visitFieldInsn(opcode, type, name, descriptor);
    }

    @Override
    public void visitMethodInsn(int opcode, String type, String name, String descriptor, boolean isInterface) {
        if (opcode == Opcodes.INVOKEINTERFACE && COLLECTIONS.contains(type)) {
            int arguments = Type.getArgumentTypes(descriptor).length;
            if (arguments < RECEIVER_COPIES.size()) {
                RECEIVER_COPIES.get(arguments).forEach(mv::visitInsn);
                announce(BridgeMethod.COLLECTION_STEP);
            }
        } else if ((opcode == Opcodes.INVOKEVIRTUAL || opcode == Opcodes.INVOKEINTERFACE)
                && THREAD_SAFE.stream().anyMatch(type::startsWith)
                && !NOT_SHARED.contains(type)
                && !name.startsWith("unlock")) {
            announce(BridgeMethod.SYNC_STEP);
        }
        super.visitMethodInsn(opcode, type, name, descriptor, isInterface);
    }

    @Override
    public void visitMaxs(int maxStack, int maxLocals) {
        super.visitMaxs(maxStack + STACK_SLOTS, maxLocals);
    }
}
