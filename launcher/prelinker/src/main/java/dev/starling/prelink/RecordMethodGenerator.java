package dev.starling.prelink;

import static java.lang.constant.ConstantDescs.CD_Boolean;
import static java.lang.constant.ConstantDescs.CD_Double;
import static java.lang.constant.ConstantDescs.CD_Float;
import static java.lang.constant.ConstantDescs.CD_Integer;
import static java.lang.constant.ConstantDescs.CD_Long;
import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_boolean;
import static java.lang.constant.ConstantDescs.CD_int;

import java.lang.classfile.CodeBuilder;
import java.lang.classfile.Label;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Generates explicit code for a record's {@code equals} and {@code hashCode}. The hashes equal those of the JDK's
 * {@code ObjectMethods}, so that hash tables iterate in the same order, and simulations run identically, in the command
 * line and in the library.
 */
final class RecordMethodGenerator {
    private static final ClassDesc BOOTSTRAP = ClassDesc.of("java.lang.runtime.ObjectMethods");
    private static final ClassDesc OBJECTS = ClassDesc.of("java.util.Objects");
    /** The index of the first getter in the bootstrap arguments, after the record's class and the component names. */
    private static final int FIRST_GETTER = 2;

    private static final int THIS = 0;
    private static final int THAT = 1;

    private RecordMethodGenerator() {}

    private record Component(ClassDesc owner, String name, ClassDesc type) {
        static Component of(DirectMethodHandleDesc getter) {
            return new Component(
                    getter.owner(), getter.methodName(), getter.invocationType().returnType());
        }

        void load(CodeBuilder code, int slot) {
            code.aload(slot).getfield(owner, name, type);
        }

        /** Returns the class whose static methods compare and hash this component. */
        ClassDesc helper() {
            return switch (TypeKind.from(type)) {
                case BOOLEAN -> CD_Boolean;
                case BYTE, CHAR, SHORT, INT -> CD_Integer;
                case LONG -> CD_Long;
                case FLOAT -> CD_Float;
                case DOUBLE -> CD_Double;
                case REFERENCE, VOID -> OBJECTS;
            };
        }

        /** Returns the parameter type of those methods. */
        ClassDesc argument() {
            if (!type.isPrimitive()) {
                return CD_Object;
            }
            return helper().equals(CD_Integer) ? CD_int : type;
        }
    }

    /** Returns the body of an equivalent static method, or empty for any other call. */
    static Optional<Consumer<CodeBuilder>> body(InvokeDynamicInstruction call) {
        if (!call.bootstrapMethod().owner().equals(BOOTSTRAP)) {
            return Optional.empty();
        }
        List<Component> components = call.bootstrapArgs().stream()
                .skip(FIRST_GETTER)
                .map(getter -> Component.of((DirectMethodHandleDesc) getter))
                .toList();
        return switch (call.name().stringValue()) {
            case "equals" -> Optional.of(code -> compare(code, call.typeSymbol().parameterType(THIS), components));
            case "hashCode" -> Optional.of(code -> hash(code, components));
            default -> Optional.empty();
        };
    }

    private static void compare(CodeBuilder code, ClassDesc type, List<Component> components) {
        Label equal = code.newLabel();
        Label different = code.newLabel();
        code.aload(THIS).aload(THAT).if_acmpeq(equal);
        code.aload(THAT).instanceOf(type).ifeq(different);
        code.aload(THAT).checkcast(type).astore(THAT);
        for (Component one : components) {
            one.load(code, THIS);
            one.load(code, THAT);
            if (one.type().isPrimitive()) {
                code.invokestatic(one.helper(), "compare", MethodTypeDesc.of(CD_int, one.argument(), one.argument()));
                code.ifne(different);
            } else {
                code.invokestatic(OBJECTS, "equals", MethodTypeDesc.of(CD_boolean, CD_Object, CD_Object));
                code.ifeq(different);
            }
        }
        code.labelBinding(equal).iconst_1().ireturn();
        code.labelBinding(different).iconst_0().ireturn();
    }

    private static void hash(CodeBuilder code, List<Component> components) {
        code.iconst_0();
        for (Component one : components) {
            code.loadConstant(31).imul();
            one.load(code, THIS);
            code.invokestatic(one.helper(), "hashCode", MethodTypeDesc.of(CD_int, one.argument()));
            code.iadd();
        }
        code.ireturn();
    }
}
