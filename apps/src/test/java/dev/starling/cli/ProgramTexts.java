package dev.starling.cli;

import java.io.File;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.constant.ConstantDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The string constants in the methods of Starling's main classes, and the calls between those methods. */
final class ProgramTexts {
    /** A method, whose class has its internal name. */
    record Method(String owner, String name, String descriptor) {}

    private record Body(List<String> texts, List<Method> callees) {}

    private final Map<String, ClassModel> classes = new HashMap<>();
    private final Map<Method, Body> bodies = new HashMap<>();

    ProgramTexts() throws IOException {
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
            if (entry.endsWith(File.separator + "classes")) {
                readClasses(Path.of(entry));
            } else if (entry.matches(".*starling-[^/\\\\]*(?<!-tests)\\.jar")) {
                try (FileSystem jar = FileSystems.newFileSystem(Path.of(entry))) {
                    readClasses(jar.getPath("/"));
                }
            }
        }
    }

    private void readClasses(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file :
                    files.filter(one -> one.toString().endsWith(".class")).toList()) {
                ClassModel model = ClassFile.of().parse(file);
                String owner = model.thisClass().asInternalName();
                classes.put(owner, model);
                model.methods().forEach(method -> bodies.put(key(owner, method), body(method)));
            }
        }
    }

    private static Method key(String owner, MethodModel method) {
        return new Method(
                owner, method.methodName().stringValue(), method.methodType().stringValue());
    }

    private static Body body(MethodModel method) {
        Body body = new Body(new ArrayList<>(), new ArrayList<>());
        Concatenations concatenations = new Concatenations(body.texts);
        for (CodeElement element : method.code().map(CodeModel::elementList).orElse(List.of())) {
            concatenations.accept(element);
            switch (element) {
                case ConstantInstruction constant -> add(body, constant.constantValue());
                case InvokeDynamicInstruction call -> call.bootstrapArgs().forEach(argument -> add(body, argument));
                case InvokeInstruction call ->
                    body.callees.add(new Method(
                            call.owner().asInternalName(),
                            call.name().stringValue(),
                            call.type().stringValue()));
                default -> {}
            }
        }
        concatenations.open.forEach(text -> body.texts.add(text.toString()));
        return body;
    }

    /** Joins the parts of each concatenation, which the build compiles to calls of a StringBuilder. */
    private static final class Concatenations {
        final Deque<StringBuilder> open = new ArrayDeque<>();
        private final List<String> texts;
        private boolean afterConstant;

        Concatenations(List<String> texts) {
            this.texts = texts;
        }

        void accept(CodeElement element) {
            if (element instanceof InvokeInstruction call
                    && call.owner().asInternalName().equals("java/lang/StringBuilder")) {
                String name = call.name().stringValue();
                if (name.equals("<init>")) {
                    open.push(new StringBuilder());
                } else if (name.equals("append") && !open.isEmpty()) {
                    open.element().append(afterConstant ? texts.removeLast() : "X");
                } else if (name.equals("toString") && !open.isEmpty()) {
                    texts.add(open.pop().toString());
                }
            } else if (element instanceof StoreInstruction && !open.isEmpty()) {
                // The source's own builder is in a variable, and its parts are separate texts.
                texts.add(open.pop().toString());
            }
            afterConstant =
                    element instanceof ConstantInstruction constant && constant.constantValue() instanceof String;
        }
    }

    private static void add(Body body, ConstantDesc constant) {
        if (constant instanceof String text) {
            body.texts.add(text.replace('\1', 'X'));
        } else if (constant instanceof DirectMethodHandleDesc target) {
            String owner = target.owner().descriptorString();
            body.callees.add(
                    new Method(owner.substring(1, owner.length() - 1), target.methodName(), target.lookupDescriptor()));
        }
    }

    Set<Method> methods() {
        return bodies.keySet();
    }

    /** Returns a method's strings, with an X in place of each value that it inserts. */
    List<String> texts(Method method) {
        return bodies.get(method).texts;
    }

    /** Returns the methods that a class can reach within the given classes. Creating an object reaches the methods that it overrides. */
    Set<Method> reachableFrom(Class<?> start, Predicate<String> within) {
        Set<Method> reached = new LinkedHashSet<>();
        Deque<Method> pending = new ArrayDeque<>(declared(start.getName().replace('.', '/')));
        while (!pending.isEmpty()) {
            Method method = pending.remove();
            if (!classes.containsKey(method.owner) || !within.test(method.owner)) {
                continue;
            }
            if (!bodies.containsKey(method)) {
                inherited(method).forEach(pending::add);
            } else if (reached.add(method)) {
                pending.addAll(bodies.get(method).callees);
                pending.add(new Method(method.owner, "<clinit>", "()V"));
                if (method.name.equals("<init>")) {
                    declared(method.owner).stream().filter(this::overrides).forEach(pending::add);
                }
            }
        }
        return reached;
    }

    private List<Method> declared(String owner) {
        return Objects.requireNonNull(classes.get(owner), owner).methods().stream()
                .map(method -> key(owner, method))
                .toList();
    }

    private Stream<Method> inherited(Method method) {
        return Stream.ofNullable(classes.get(method.owner))
                .flatMap(model -> Stream.concat(model.superclass().stream(), model.interfaces().stream()))
                .map(parent -> new Method(parent.asInternalName(), method.name, method.descriptor));
    }

    private boolean overrides(Method method) {
        return inherited(method).anyMatch(parent -> bodies.containsKey(parent) || overrides(parent));
    }
}
