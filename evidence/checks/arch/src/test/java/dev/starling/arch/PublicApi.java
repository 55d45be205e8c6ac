package dev.starling.arch;

import static java.util.Comparator.comparing;
import static java.util.stream.Collectors.joining;

import com.tngtech.archunit.core.domain.JavaClass;
import dev.starling.config.ImmutableSettings;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The public types of the exported packages with their public and protected members, and the listing of them. */
final class PublicApi {
    static final Path LISTING = Sources.repositoryFile("dist/api/api.txt");

    static final List<Class<?>> TYPES = House.MAIN.stream()
            .filter(type -> Modules.EXPORTED.contains(type.getPackageName()))
            .<Class<?>>map(JavaClass::reflect)
            .filter(PublicApi::isPublic)
            .sorted(comparing(Class<?>::getPackageName).thenComparing(Class::getName))
            .toList();

    private static final Pattern OWN_TYPE = Pattern.compile("dev\\.starling\\.[\\w.$]+");
    private static final Pattern PACKAGE = Pattern.compile("\\b([a-z][a-z0-9]*\\.)+(?=[A-Z])");
    private static final Set<String> OBJECT_METHODS = Set.of("equals", "hashCode", "toString");
    private static final Set<String> ENUM_METHODS = Set.of("values", "valueOf");
    private static final Set<Type> IMPLIED_SUPERTYPES = Set.of(Object.class, Record.class);

    private PublicApi() {}

    /** Rewrites the listing. */
    public static void main(String[] arguments) throws IOException {
        Files.writeString(LISTING, listing());
    }

    static String listing() {
        StringBuilder text = new StringBuilder(
                "# The public API, with the values of the default settings. `dist/api/update` writes this file, and PublicApiTest checks it.\n");
        String currentPackage = "";
        for (Class<?> type : TYPES) {
            if (!type.getPackageName().equals(currentPackage)) {
                currentPackage = type.getPackageName();
                text.append("\npackage ").append(currentPackage).append('\n');
            }
            text.append('\n').append(simplified(header(type))).append('\n');
            members(type).map(PublicApi::simplified).sorted().forEach(member -> text.append("  " + member + "\n"));
            constants(type)
                    .filter(ImmutableSettings.class::isInstance)
                    // This default depends on the machine.
                    .map(settings -> settings.toString().replaceFirst("cores=\\d+", "cores=all"))
                    .forEach(settings -> text.append("  = " + settings + "\n"));
        }
        return text.toString();
    }

    /** Returns the binary names of Starling's types in the declarations of a type and its members. */
    static Stream<String> mentionedBy(Class<?> type) {
        return Stream.concat(Stream.of(header(type)), members(type))
                .flatMap(declaration -> OWN_TYPE.matcher(declaration).results())
                .map(MatchResult::group)
                .map(name -> name.replaceAll("\\.+$", ""))
                .distinct();
    }

    /** Returns the values of a type's public constants of that same type, in the order of their names. */
    static Stream<Object> constants(Class<?> type) {
        return Arrays.stream(type.getFields())
                .filter(field -> Modifier.isStatic(field.getModifiers()) && field.getType() == type)
                .sorted(comparing(Field::getName))
                .map(field -> {
                    try {
                        return field.get(null);
                    } catch (IllegalAccessException e) {
                        throw new LinkageError(field + " cannot be read", e);
                    }
                });
    }

    private static boolean isPublic(Class<?> type) {
        return isVisible(type.getModifiers())
                && (type.getEnclosingClass() == null || isPublic(type.getEnclosingClass()));
    }

    private static boolean isVisible(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }

    private static String header(Class<?> type) {
        String supertypes = Stream.concat(
                        Stream.of(type.isEnum() ? null : type.getGenericSuperclass()),
                        Arrays.stream(type.getGenericInterfaces()))
                .filter(Objects::nonNull)
                .filter(supertype -> !IMPLIED_SUPERTYPES.contains(supertype))
                .map(Type::getTypeName)
                .collect(joining(", "));
        String declaration = type.toGenericString()
                .replaceAll("\\b(public|static) |abstract (?=.*interface )|final (?=enum|record)", "");
        return declaration + (supertypes.isEmpty() ? "" : " : " + supertypes);
    }

    private static Stream<String> members(Class<?> type) {
        return Stream.<Member[]>of(type.getDeclaredFields(), type.getDeclaredConstructors(), type.getDeclaredMethods())
                .flatMap(Arrays::stream)
                .filter(member -> isVisible(member.getModifiers()) && !member.isSynthetic())
                .filter(member -> !OBJECT_METHODS.contains(member.getName()))
                .filter(member -> !(type.isEnum() && ENUM_METHODS.contains(member.getName())))
                .map(PublicApi::declaration);
    }

    private static String declaration(Member member) {
        String text = switch (member) {
            case Field field -> field.isEnumConstant() ? field.getName() : field.toGenericString();
            case Method method -> method.toGenericString();
            case Constructor<?> constructor -> constructor.toGenericString();
            default -> throw new IllegalArgumentException(member.toString());
        };
        return text.replace(member.getDeclaringClass().getName() + "." + member.getName(), member.getName())
                .replaceAll("\\b(public|final|synchronized) ", "");
    }

    private static String simplified(String declaration) {
        return PACKAGE.matcher(declaration).replaceAll("").replace('$', '.').replaceAll(",(?! )", ", ");
    }
}
