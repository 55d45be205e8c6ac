package dev.starling.internal.junit.agent;

import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/** The static methods of the {@link Bridge}. Without a hook, each does nothing, returns its argument, or calls the method that it wraps. */
enum BridgeMethod {
    CURRENT_TIME_MILLIS("currentTimeMillis", "()J", Opcodes.INVOKESTATIC, Bridge.SYSTEM),
    NANO_TIME("nanoTime", "()J", Opcodes.INVOKESTATIC, Bridge.SYSTEM),
    PARK("park", "(Ljdk/internal/misc/Unsafe;ZJ)V", Opcodes.INVOKEVIRTUAL, "jdk/internal/misc/Unsafe"),
    UNPARK(
            "unpark",
            "(Ljdk/internal/misc/Unsafe;Ljava/lang/Object;)V",
            Opcodes.INVOKEVIRTUAL,
            "jdk/internal/misc/Unsafe"),
    FILE_POINTER("getFilePointer", "(Ljava/io/RandomAccessFile;)J", Opcodes.INVOKEVIRTUAL, "java/io/RandomAccessFile"),
    IS_INTERRUPTED("isInterrupted", "(Ljava/lang/Thread;)Z", Opcodes.INVOKEVIRTUAL, "java/lang/Thread"),
    MODIFIERS("getModifiers", "(Ljava/lang/reflect/Member;)I", Opcodes.INVOKEINTERFACE, "java/lang/reflect/Member"),

    /** These get the result of a call, and may replace it. */
    TIMER_NANOS("timerNanos", "(J)J"),
    TIMER_MILLIS("timerMillis", "(J)J"),
    PROBE("probe", "(I)I"),
    THREAD_ID("threadId", "(J)J"),
    PROCESSORS("processors", "(I)I"),
    THREAD_SET("threadSet", "(Ljava/util/Set;)Ljava/util/Set;"),

    /** These announce the next instruction. */
    ENTER_MONITOR("enterMonitor", "(Ljava/lang/Object;)V"),
    NOTIFY_ONE("notifyOne", "(Ljava/lang/Object;)V"),
    NOTIFY_EVERY("notifyEvery", "(Ljava/lang/Object;)V"),
    SPIN("spin", "()V"),
    CATCH("caught", "()V"),
    BEGIN_INITIALIZER("beginInitializer", "()V"),
    END_INITIALIZER("endInitializer", "()V"),
    SYNC_STEP("syncStep", "(Ljava/lang/String;)V"),
    COLLECTION_STEP("collectionStep", "(Ljava/lang/Object;Ljava/lang/String;)V"),
    READ_STATIC("readStatic", "(Ljava/lang/Object;Ljava/lang/String;)V"),
    WRITE_STATIC("writeStatic", "(Ljava/lang/String;)V");

    final String methodName;
    final String descriptor;
    private final int wrappedOpcode;
    private final String wrappedOwner;

    BridgeMethod(String methodName, String descriptor) {
        this(methodName, descriptor, Opcodes.NOP, "");
    }

    BridgeMethod(String methodName, String descriptor, int wrappedOpcode, String wrappedOwner) {
        this.methodName = methodName;
        this.descriptor = descriptor;
        this.wrappedOpcode = wrappedOpcode;
        this.wrappedOwner = wrappedOwner;
    }

    boolean wraps(int opcode, String owner, String name) {
        return opcode == wrappedOpcode && owner.equals(wrappedOwner) && name.equals(methodName);
    }

    void call(MethodVisitor code) {
        code.visitMethodInsn(Opcodes.INVOKESTATIC, Bridge.NAME, methodName, descriptor, false);
    }

    /** Returns a hook for this method, which applies only in runs that simulate threads. */
    Hook hook(Hook.ThreadAction action) {
        return Hook.withThreads(Bridge.NAME, methodName + descriptor, action);
    }

    void generate(MethodVisitor code) {
        Type result = Type.getReturnType(descriptor);
        code.visitCode();
        if (wrappedOpcode != Opcodes.NOP || !result.equals(Type.VOID_TYPE)) {
            int slot = 0;
            for (Type parameter : Type.getArgumentTypes(descriptor)) {
                code.visitVarInsn(parameter.getOpcode(Opcodes.ILOAD), slot);
                slot += parameter.getSize();
            }
        }
        if (wrappedOpcode != Opcodes.NOP) {
            String withoutReceiver = descriptor.replace("(L" + wrappedOwner + ";", "(");
            code.visitMethodInsn(
                    wrappedOpcode, wrappedOwner, methodName, withoutReceiver, wrappedOpcode == Opcodes.INVOKEINTERFACE);
        }
        code.visitInsn(result.getOpcode(Opcodes.IRETURN));
        code.visitMaxs(0, 0);
        code.visitEnd();
    }
}
