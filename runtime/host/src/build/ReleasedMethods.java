import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Adds released methods that no source can declare any more, as synthetic bridges. Programs that were compiled against a release link to
 * them, and compilers do not see them.
 *
 * <ul>
 *   <li>{@code Laboratory.run} took a {@code dev.starling.testbed.Progress}, but the testbed is now built after the laboratory.
 *   <li>{@code Traced.in} and {@code Traced.within} took a {@code ScopedValue.CallableOp}, which Java 21 lacks.
 * </ul>
 *
 * <p>Runs on the Java that runs Maven, which may be too old for {@code java.lang.classfile}. The layout is that of JVMS §4.
 */
public final class ReleasedMethods {
    private static final int PUBLIC_SYNTHETIC = 0x1001;
    private static final int STATIC = 0x8;
    private static final String LAB = "dev/starling/testbed/lab/";
    private static final String TRACED = "dev/starling/peer/Traced";
    private static final String OF_CALLABLE_OP = "(Ljava/lang/ScopedValue$CallableOp;)Ljava/lang/Object;";
    private static final String IN_SIGNATURE =
            "<T:Ljava/lang/Object;X:Ljava/lang/Throwable;>(Ljava/lang/ScopedValue$CallableOp<+TT;TX;>;)TT;^TX;";
    private static final String WITHIN_SIGNATURE =
            "<T:Ljava/lang/Object;>(Ljava/lang/ScopedValue$CallableOp<+TT;Ljava/lang/RuntimeException;>;)TT;";
    private static final String OF_OBJECT = "(Ljava/lang/Object;)Ljava/lang/Object;";

    /**
     * A released method and the method of the same class that it calls.
     *
     * @param signature the released generic signature, which equals the descriptor if the method was not generic
     * @param loads the instructions that push the receiver, if any, and the arguments
     */
    private record Bridge(
            String type,
            String name,
            String descriptor,
            String signature,
            String target,
            String targetDescriptor,
            boolean isStatic,
            byte[] loads) {}

    private static List<Bridge> bridges(String module) {
        byte[] referenceIntReference = {0x2a, 0x1b, 0x2c}; // aload_0 iload_1 aload_2
        byte[] twoReferences = {0x2a, 0x2b}; // aload_0 aload_1
        String oldRun = run("dev/starling/testbed/Progress");
        return switch (module) {
            case "lab" ->
                List.of(new Bridge(LAB + "Laboratory", "run", oldRun, oldRun, "run", run(LAB + "Steps"), true, referenceIntReference));
            case "host" ->
                List.of(
                        new Bridge(TRACED, "in", OF_CALLABLE_OP, IN_SIGNATURE, "in", OF_OBJECT, false, twoReferences),
                        new Bridge(TRACED, "within", OF_CALLABLE_OP, WITHIN_SIGNATURE, "within", OF_OBJECT, false, twoReferences));
            default -> throw new IllegalArgumentException("the module is lab or host, not " + module);
        };
    }

    private static String run(String progress) {
        return "(L" + LAB + "Claim;IL" + progress + ";)L" + LAB + "Finding;";
    }

    /** @param arguments the name of the module, and the folder of its classes */
    public static void main(String[] arguments) throws IOException {
        List<Bridge> bridges = bridges(arguments[0]);
        Path file = Path.of(arguments[1], bridges.get(0).type + ".class");
        byte[] compiled = Files.readAllBytes(file);
        if (!new String(compiled, StandardCharsets.ISO_8859_1).contains(bridges.get(0).descriptor)) {
            for (Bridge bridge : bridges) {
                compiled = withMethod(compiled, bridge);
            }
            Files.write(file, compiled);
        }
    }

    private static byte[] withMethod(byte[] compiled, Bridge bridge) throws IOException {
        ByteBuffer in = ByteBuffer.wrap(compiled).position(8);
        int constants = Short.toUnsignedInt(in.getShort());
        for (int i = 1; i < constants; i++) {
            i += skipConstant(in);
        }
        int constantsEnd = in.position();
        int self = Short.toUnsignedInt(in.getShort(constantsEnd + 2));
        in.position(constantsEnd + 6);
        in.position(in.position() + 2 + 2 * in.getShort(in.position()));
        for (int fields = in.getShort(); fields > 0; fields--) {
            skip(in, 6);
            for (int attributes = in.getShort(); attributes > 0; attributes--) {
                skip(in, 2);
                skip(in, in.getInt());
            }
        }
        int methods = in.getShort();

        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.write(compiled, 0, 8);
        out.writeShort(constants + 9);
        out.write(compiled, 10, constantsEnd - 10);
        for (String text : new String[] {bridge.name, bridge.descriptor, "Code", bridge.target, bridge.targetDescriptor}) {
            out.writeByte(1);
            out.writeUTF(text);
        }
        out.writeByte(12); // the name and type of the target
        out.writeShort(constants + 3);
        out.writeShort(constants + 4);
        out.writeByte(10); // the target
        out.writeShort(self);
        out.writeShort(constants + 5);
        for (String text : new String[] {"Signature", bridge.signature}) {
            out.writeByte(1);
            out.writeUTF(text);
        }
        out.write(compiled, constantsEnd, in.position() - 2 - constantsEnd);
        out.writeShort(methods + 1);
        int flags = PUBLIC_SYNTHETIC | (bridge.isStatic ? STATIC : 0);
        for (int each : new int[] {flags, constants, constants + 1, 2, constants + 2}) {
            out.writeShort(each);
        }
        int codeBytes = bridge.loads.length + 4;
        out.writeInt(12 + codeBytes);
        out.writeShort(bridge.loads.length); // max_stack
        out.writeShort(bridge.loads.length); // max_locals
        out.writeInt(codeBytes);
        out.write(bridge.loads);
        out.writeByte(bridge.isStatic ? 0xb8 : 0xb6); // invokestatic or invokevirtual
        out.writeShort(constants + 6);
        out.writeByte(0xb0); // areturn
        out.writeInt(0); // no handlers, no attributes
        out.writeShort(constants + 7);
        out.writeInt(2);
        out.writeShort(constants + 8);
        out.write(compiled, in.position(), compiled.length - in.position());
        return bytes.toByteArray();
    }

    /** Skips a constant, and returns the number of additional slots that it takes. */
    private static int skipConstant(ByteBuffer in) {
        int tag = in.get();
        switch (tag) {
            case 1 -> skip(in, Short.toUnsignedInt(in.getShort()));
            case 7, 8, 16, 19, 20 -> skip(in, 2);
            case 15 -> skip(in, 3);
            case 3, 4, 9, 10, 11, 12, 17, 18 -> skip(in, 4);
            case 5, 6 -> skip(in, 8);
            default -> throw new IllegalStateException("a constant of kind " + tag);
        }
        return tag == 5 || tag == 6 ? 1 : 0;
    }

    private static void skip(ByteBuffer in, int bytes) {
        in.position(in.position() + bytes);
    }
}
