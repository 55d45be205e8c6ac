import com.sun.source.util.JavacTask;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import javax.lang.model.element.Element;
import javax.lang.model.element.Modifier;
import javax.lang.model.element.TypeElement;
import javax.lang.model.type.ArrayType;
import javax.lang.model.type.DeclaredType;
import javax.lang.model.type.ExecutableType;
import javax.lang.model.type.TypeMirror;
import javax.lang.model.type.WildcardType;
import javax.lang.model.util.Elements;
import javax.tools.ToolProvider;

/**
 * Prints the top-level types that the public signatures of some packages use.
 *
 * <p>Usage: {@code java SignatureTypes.java CLASS_PATH PACKAGE...}
 */
final class SignatureTypes {
    private final Elements elements;
    private final Set<String> used = new TreeSet<>();

    private SignatureTypes(Elements elements) {
        this.elements = elements;
    }

    public static void main(String[] arguments) {
        JavacTask compiler = (JavacTask) ToolProvider.getSystemJavaCompiler()
                .getTask(null, null, null, List.of("-proc:none", "-classpath", arguments[0]), null, null);
        SignatureTypes types = new SignatureTypes(compiler.getElements());
        for (String name : List.of(arguments).subList(1, arguments.length)) {
            Element found = types.elements.getPackageElement(name);
            if (found == null) {
                throw new IllegalArgumentException("the package " + name + " is not on the class path");
            }
            found.getEnclosedElements().forEach(types::scan);
        }
        types.used.forEach(System.out::println);
    }

    private void scan(Element declaration) {
        Set<Modifier> modifiers = declaration.getModifiers();
        boolean visible = modifiers.contains(Modifier.PUBLIC) || modifiers.contains(Modifier.PROTECTED);
        if (!visible) {
            return;
        }
        if (declaration instanceof TypeElement type) {
            add(type.getSuperclass());
            type.getInterfaces().forEach(this::add);
            type.getEnclosedElements().forEach(this::scan);
        } else {
            add(declaration.asType());
        }
    }

    private void add(TypeMirror type) {
        switch (type) {
            case DeclaredType declared -> {
                used.add(elements.getOutermostTypeElement(declared.asElement()).toString());
                declared.getTypeArguments().forEach(this::add);
            }
            case ExecutableType method -> {
                add(method.getReturnType());
                method.getParameterTypes().forEach(this::add);
                method.getThrownTypes().forEach(this::add);
            }
            case WildcardType wildcard -> {
                add(wildcard.getExtendsBound());
                add(wildcard.getSuperBound());
            }
            case ArrayType array -> add(array.getComponentType());
            case null, default -> {}
        }
    }
}
