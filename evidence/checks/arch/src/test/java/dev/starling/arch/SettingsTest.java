package dev.starling.arch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.ImmutableSettings;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The public settings are immutable, and an application can apply each of them. The listing of the API has their defaults. */
@NullMarked
@Tag("large")
final class SettingsTest {
    private static final Map<Class<?>, Object> PLAIN_VALUES = Map.of(
            int.class,
            7,
            long.class,
            7L,
            double.class,
            0.7,
            boolean.class,
            true,
            String.class,
            "seven",
            Duration.class,
            Duration.ofSeconds(7));

    @Test
    void a_public_method_of_another_type_accepts_each_kind_of_settings() {
        assertThat(PublicApi.TYPES)
                .filteredOn(type -> type.getSuperclass() == ImmutableSettings.class)
                .hasSizeGreaterThan(30)
                .filteredOn(settings -> PublicApi.TYPES.stream()
                        .filter(other -> other != settings)
                        .flatMap(other -> Stream.concat(
                                Arrays.stream(other.getMethods()), Arrays.stream(other.getConstructors())))
                        .flatMap(executable -> Arrays.stream(executable.getGenericParameterTypes()))
                        .noneMatch(parameter ->
                                parameter.getTypeName().matches(".*\\Q" + settings.getName() + "\\E(?![\\w$]).*")))
                .isEmpty();
    }

    @Test
    void a_change_leaves_the_original_as_it_was() throws IllegalAccessException {
        int changes = 0;
        for (Object settings :
                PublicApi.TYPES.stream().flatMap(PublicApi::constants).toList()) {
            changes += settings instanceof ImmutableSettings<?> ? callEachMethod(settings) : 0;
        }
        assertThat(changes).isGreaterThan(150);
    }

    /** Also visits the nested settings. Returns the number of changes that were accepted. */
    private static int callEachMethod(Object settings) throws IllegalAccessException {
        String before = settings.toString();
        int changes = 0;
        for (Method method : settings.getClass().getMethods()) {
            List<Object> arguments = new ArrayList<>();
            Arrays.stream(method.getParameterTypes())
                    .forEach(type -> valueOf(type).ifPresent(arguments::add));
            if (method.getDeclaringClass() != settings.getClass() || arguments.size() < method.getParameterCount()) {
                continue;
            }
            try {
                Object result = method.invoke(settings, arguments.toArray());
                if (result instanceof ImmutableSettings<?>) {
                    changes += result.getClass() == settings.getClass() ? 1 : callEachMethod(result);
                }
            } catch (InvocationTargetException refusal) {
                assertThat(refusal.getCause()).as("%s", method).isInstanceOf(IllegalArgumentException.class);
            }
            assertThat(settings).as("after %s", method).hasToString(before);
        }
        return changes;
    }

    private static Optional<Object> valueOf(Class<?> type) {
        if (type.isRecord()) {
            return recordOf(type);
        }
        return Optional.ofNullable(PLAIN_VALUES.get(type))
                .or(() -> PublicApi.constants(type).findFirst());
    }

    private static Optional<Object> recordOf(Class<?> type) {
        Class<?>[] components = Arrays.stream(type.getRecordComponents())
                .map(component -> component.getType())
                .toArray(Class<?>[]::new);
        Object[] values = Arrays.stream(components)
                .flatMap(component -> valueOf(component).stream())
                .toArray();
        try {
            return values.length < components.length
                    ? Optional.empty()
                    : Optional.of(type.getConstructor(components).newInstance(values));
        } catch (ReflectiveOperationException refusal) {
            return Optional.empty();
        }
    }
}
