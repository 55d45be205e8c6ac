import java.lang.classfile.AttributedElement;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassSignature;
import java.lang.classfile.FieldModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Signature;
import java.lang.classfile.constantpool.ClassEntry;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes a type as a section of an API listing. */
final class TypeDescriber {
    /** Every type has these methods, whether it overrides them or not. */
    private static final Set<String> OBJECT_METHODS =
            Set.of("method equals(Ljava/lang/Object;)Z", "method hashCode()I", "method toString()Ljava/lang/String;");

    private final ClassIndex classes;
    private final boolean withInherited;

    /**
     * @param withInherited whether to include the members that the type inherits from accessible supertypes. A release's listing
     *     omits them. Today's description includes them, so that a member may move up into a supertype.
     */
    TypeDescriber(ClassIndex classes, boolean withInherited) {
        this.classes = classes;
        this.withInherited = withInherited;
    }

    Section describe(String name) {
        Section section = new Section(header(name));
        Set<String> seen = new HashSet<>(OBJECT_METHODS);
        for (String owner : classes.hierarchy(name)) {
            boolean own = owner.equals(name);
            boolean listed = own || withInherited || !classes.isAccessible(owner);
            ClassModel type = classes.get(owner);
            supertypes(type).forEach(section::add);
            for (FieldModel field : type.fields()) {
                Entry entry = field(field);
                if (seen.add(entry.key()) && listed && ClassIndex.isVisible(field.flags().flagsMask())) {
                    section.add(entry);
                }
            }
            for (MethodModel method : type.methods()) {
                int flags = method.flags().flagsMask();
                if ((own || isInherited(method, type)) && ClassIndex.isVisible(flags & ~ClassFile.ACC_SYNTHETIC)) {
                    addMethod(section, seen, method, listed);
                }
            }
        }
        alternatives(name).forEach(section::add);
        return section;
    }

    private void addMethod(Section section, Set<String> seen, MethodModel method, boolean listed) {
        Entry entry = method(method);
        // A bridge implements an inherited method, whose declaration has the generic signature.
        if ((method.flags().flagsMask() & ClassFile.ACC_SYNTHETIC) != 0) {
            seen.add("bridge " + entry.key());
        } else if (seen.add(entry.key())) {
            if (seen.contains("bridge " + entry.key())) {
                List<String> modifiers = new ArrayList<>(entry.modifiers());
                modifiers.remove("abstract");
                entry = new Entry(entry.key(), modifiers, entry.detail());
            }
            if (listed || entry.is("abstract")) {
                section.add(entry);
            }
        }
    }

    private static boolean isInherited(MethodModel method, ClassModel owner) {
        boolean staticInInterface = (method.flags().flagsMask() & ClassFile.ACC_STATIC) != 0
                && (owner.flags().flagsMask() & ClassFile.ACC_INTERFACE) != 0;
        return !staticInInterface && !method.methodName().equalsString("<init>");
    }

    private Entry header(String name) {
        ClassModel type = classes.get(name);
        int flags = classes.flags(name);
        List<String> modifiers = modifiers(flags);
        String kind = kind(type, flags);
        if (!kind.equals("class")) {
            modifiers.removeAll(List.of("abstract", "final", "static"));
        }
        if (!kind.equals("enum") && !permitted(type).isEmpty()) {
            modifiers.add("sealed");
        }
        modifiers.add(kind);
        String typeParameters = classSignature(type)
                .filter(signature -> !signature.typeParameters().isEmpty())
                .map(signature -> ClassSignature.of(signature.typeParameters(), Signature.ClassTypeSig.of("_")))
                .map(signature -> signature.signatureString().replaceFirst("L_;$", ""))
                .orElse("");
        return new Entry("type " + dotted(name), modifiers, typeParameters);
    }

    private static String kind(ClassModel type, int flags) {
        if ((flags & ClassFile.ACC_ANNOTATION) != 0) {
            return "annotation";
        } else if ((flags & ClassFile.ACC_INTERFACE) != 0) {
            return "interface";
        } else if ((flags & ClassFile.ACC_ENUM) != 0) {
            return "enum";
        }
        return type.findAttribute(Attributes.record()).isPresent() ? "record" : "class";
    }

    /** The accessible direct supertypes with their type arguments, except those that the type's kind implies. */
    private Stream<Entry> supertypes(ClassModel type) {
        String name = type.thisClass().asInternalName();
        if (name.equals("java/lang/Enum")) {
            return Stream.empty();
        }
        List<Signature.ClassTypeSig> generic = classSignature(type).stream()
                .flatMap(signature -> Stream.concat(
                        Stream.of(signature.superclassSignature()), signature.superinterfaceSignatures().stream()))
                .filter(supertype -> !supertype.typeArgs().isEmpty())
                .toList();
        return Stream.concat(type.superclass().stream(), type.interfaces().stream())
                .filter(supertype -> !supertype.asInternalName().matches("java/lang/(Object|Enum|Record)"))
                .filter(supertype -> classes.isAccessible(supertype.asInternalName()))
                .map(supertype -> new Entry(
                        "supertype " + dotted(supertype.asInternalName()),
                        List.of(),
                        generic.stream()
                                .filter(signature -> signature.classDesc().equals(supertype.asSymbol()))
                                .map(Signature::signatureString)
                                .collect(Collectors.joining())));
    }

    /** What patterns and exhaustive switches depend on: record components, enum constants and permitted subtypes. */
    private List<Entry> alternatives(String name) {
        ClassModel type = classes.get(name);
        List<Entry> entries = new ArrayList<>();
        type.findAttribute(Attributes.record())
                .ifPresent(record -> entries.add(Entry.of(record.components().stream()
                        .map(component -> component.name().stringValue())
                        .collect(Collectors.joining(",", "components (", ")")))));
        if ((classes.flags(name) & ClassFile.ACC_ENUM) != 0) {
            type.fields().stream()
                    .filter(field -> (field.flags().flagsMask() & ClassFile.ACC_ENUM) != 0)
                    .forEach(field -> entries.add(Entry.of("case " + field.fieldName())));
        } else {
            for (ClassEntry subtype : permitted(type)) {
                String permitted = subtype.asInternalName();
                entries.add(Entry.of(
                        classes.isAccessible(permitted) ? "case " + dotted(permitted) : ApiComparison.INACCESSIBLE_CASE));
            }
        }
        return entries;
    }

    private static Entry field(FieldModel field) {
        String value = field.findAttribute(Attributes.constantValue())
                .map(constant -> " = " + escaped(constant.constant().constantValue().toString()))
                .orElse("");
        return new Entry(
                "field " + field.fieldName() + ":" + field.fieldType(),
                modifiers(field.flags().flagsMask()),
                signature(field) + value);
    }

    private Entry method(MethodModel method) {
        int flags = method.flags().flagsMask();
        List<String> modifiers = modifiers(flags);
        if ((flags & ClassFile.ACC_VARARGS) != 0) {
            modifiers.add("varargs");
        }
        if (method.findAttribute(Attributes.annotationDefault()).isPresent()) {
            modifiers.remove("abstract");
        }
        String checked = method.findAttribute(Attributes.exceptions()).stream()
                .flatMap(attribute -> attribute.exceptions().stream())
                .map(ClassEntry::asInternalName)
                .filter(this::isChecked)
                .sorted()
                .map(exception -> " throws " + dotted(exception))
                .collect(Collectors.joining());
        return new Entry("method " + method.methodName() + method.methodType(), modifiers, signature(method) + checked);
    }

    private boolean isChecked(String exception) {
        Set<String> hierarchy = classes.hierarchy(exception);
        return !hierarchy.contains("java/lang/RuntimeException") && !hierarchy.contains("java/lang/Error");
    }

    private static List<String> modifiers(int flags) {
        List<String> modifiers = new ArrayList<>();
        modifiers.add((flags & ClassFile.ACC_PUBLIC) != 0 ? "public" : "protected");
        if ((flags & ClassFile.ACC_STATIC) != 0) {
            modifiers.add("static");
        }
        if ((flags & ClassFile.ACC_ABSTRACT) != 0) {
            modifiers.add("abstract");
        }
        if ((flags & ClassFile.ACC_FINAL) != 0) {
            modifiers.add("final");
        }
        return modifiers;
    }

    private static List<ClassEntry> permitted(ClassModel type) {
        return type.findAttribute(Attributes.permittedSubclasses())
                .map(attribute -> attribute.permittedSubclasses())
                .orElse(List.of());
    }

    private static Optional<ClassSignature> classSignature(ClassModel type) {
        return type.findAttribute(Attributes.signature()).map(attribute -> attribute.asClassSignature());
    }

    private static String signature(AttributedElement member) {
        return member.findAttribute(Attributes.signature())
                .map(attribute -> attribute.signature().stringValue())
                .orElse("");
    }

    /** The text in quotes and in printable ASCII. */
    private static String escaped(String text) {
        return text.chars()
                .mapToObj(c -> c >= ' ' && c <= '~' && c != '\\' ? Character.toString(c) : "\\u%04x".formatted(c))
                .collect(Collectors.joining("", "\"", "\""));
    }

    static String dotted(String internalName) {
        return internalName.replace('/', '.');
    }
}
