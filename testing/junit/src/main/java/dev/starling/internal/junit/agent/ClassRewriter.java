package dev.starling.internal.junit.agent;

import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/** Chooses the rewriters for each method of one class. A rewriter sees what later ones insert, and its own prologue runs before theirs. */
final class ClassRewriter extends ClassVisitor {
    /**
     * What the class needs.
     *
     * @param clocks whether its calls of the native clock methods go to the bridge
     * @param unsynchronized the methods that get a synchronized block instead of their modifier, with their numbers of local variables
     */
    record Plan(
            ClassKind kind,
            int version,
            boolean clocks,
            Set<String> volatileFields,
            Map<String, Integer> unsynchronized) {}

    private final HookTable hooks;
    private final Plan plan;
    private String owner = "";
    private boolean mayBeThread;

    ClassRewriter(ClassVisitor next, HookTable hooks, Plan plan) {
        super(Opcodes.ASM9, next);
        this.hooks = hooks;
        this.plan = plan;
    }

    @Override
    public void visit(
            int version,
            int access,
            String name,
            @Nullable String signature,
            @Nullable String superName,
            String @Nullable [] interfaces) {
        owner = name;
        mayBeThread = plan.kind().isApplication()
                ? !"java/lang/Object".equals(superName)
                : plan.kind() == ClassKind.JDK_CONCURRENT && "java/lang/Thread".equals(superName);
        super.visit(version, access, name, signature, superName, interfaces);
    }

    @Override
    public MethodVisitor visitMethod(
            int access, String name, String descriptor, @Nullable String signature, String @Nullable [] exceptions) {
        String method = name.concat(descriptor);
        Integer locals = plan.unsynchronized().get(method);
        MethodVisitor code = super.visitMethod(
                locals != null ? access & ~Opcodes.ACC_SYNCHRONIZED : access, name, descriptor, signature, exceptions);
        if ((access & (Opcodes.ACC_NATIVE | Opcodes.ACC_ABSTRACT)) != 0) {
            return code;
        }
        boolean isStatic = (access & Opcodes.ACC_STATIC) != 0;
        boolean hasFrames = plan.version() >= Opcodes.V1_6;
        if (mayBeThread && !isStatic && method.equals("run()V")) {
            code = new HookInserter(
                    code, HookTable.THREAD_ENTRY, Bridge.THREAD_HANDLERS, access, name, descriptor, hasFrames);
        }
        for (int index : hooks.take(owner, method)) {
            code = new HookInserter(code, index, hooks.field(index), access, name, descriptor, hasFrames);
        }
        if (plan.clocks()) {
            code = new ClockCallRewriter(code);
        }
        if (plan.kind() != ClassKind.UNTOUCHED) {
            code = forThreads(code, method, hasFrames);
        }
        return locals == null ? code : MethodBracket.monitor(code, owner, isStatic, descriptor, locals, hasFrames);
    }

    private MethodVisitor forThreads(MethodVisitor next, String method, boolean hasFrames) {
        ClassKind kind = plan.kind();
        boolean isInitializer = method.equals("<clinit>()V");
        MethodVisitor code = new MonitorRewriter(next);
        if (kind != ClassKind.JDK_COLLECTION) {
            code = new JdkCallRewriter(code, owner, kind.isApplication());
        }
        if (kind.isApplication() || kind == ClassKind.JDK_CONCURRENT) {
            code = new CatchRewriter(code);
        }
        if (isInitializer) {
            // That of a fresh class runs at each start, so it is ordinary code of its node.
            return kind == ClassKind.FRESH || kind == ClassKind.JDK_COLLECTION
                    ? code
                    : MethodBracket.initializer(code, hasFrames);
        }
        if (kind.hasSyncSteps()) {
            code = new SyncStepRewriter(code, owner, method, plan.volatileFields());
        }
        return kind == ClassKind.PROJECT ? new StaticFieldRewriter(code) : code;
    }
}
