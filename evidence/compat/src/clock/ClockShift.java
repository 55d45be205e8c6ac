import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.nio.charset.StandardCharsets;
import java.security.ProtectionDomain;

/**
 * A Java agent that shifts the wall clock as Starling's classes read it: {@code -javaagent:clock.jar=MILLISECONDS}. Stored packets
 * and records expire within days, so a fixture that contains them is written and read at a fixed date.
 */
public final class ClockShift implements ClassFileTransformer {
    private static final ClassDesc INSTANT = ClassDesc.of("java.time.Instant");

    private final long shiftMs;

    private ClockShift(long shiftMs) {
        this.shiftMs = shiftMs;
    }

    public static void premain(String shiftMs, Instrumentation instrumentation) {
        instrumentation.addTransformer(new ClockShift(Long.parseLong(shiftMs)));
    }

    @Override
    public byte[] transform(ClassLoader loader, String name, Class<?> redefined, ProtectionDomain domain, byte[] bytes) {
        if (name == null || !name.startsWith("dev/starling/")) {
            return null;
        }
        String text = new String(bytes, StandardCharsets.ISO_8859_1);
        if (!text.contains("currentTimeMillis") && !text.contains("java/time/Instant")) {
            return null;
        }
        ClassFile classFile = ClassFile.of();
        return classFile.transformClass(classFile.parse(bytes), ClassTransform.transformingMethodBodies(this::shift));
    }

    private void shift(CodeBuilder code, CodeElement element) {
        code.with(element);
        if (element instanceof InvokeInstruction call) {
            switch (call.owner().asInternalName() + "." + call.name() + call.type()) {
                case "java/lang/System.currentTimeMillis()J" -> code.loadConstant(shiftMs).ladd();
                case "java/time/Instant.now()Ljava/time/Instant;" ->
                    code.loadConstant(shiftMs)
                            .invokevirtual(INSTANT, "plusMillis", MethodTypeDesc.of(INSTANT, ConstantDescs.CD_long));
                default -> {}
            }
        }
    }
}
