package dev.starling.internal.junit.agent;

import dev.starling.internal.junit.logging.LogLines;
import dev.starling.internal.junit.scope.RunScope;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Takes the lines of SLF4J before its provider gets them, so that they reach the run's log whatever the appenders are. The hooks use
 * reflection, because the application chooses the version and the class loader of SLF4J.
 */
final class Slf4jHooks {
    /** The logger of an application without a provider. It has no levels, so the hooks take INFO and above. */
    private static final String NO_PROVIDER = "org/slf4j/helpers/NOPLogger";

    private static final List<String> LOGGERS = List.of(
            "org/slf4j/helpers/AbstractLogger",
            "org/slf4j/impl/SimpleLogger",
            "ch/qos/logback/classic/Logger",
            "org/apache/logging/slf4j/Log4jLogger");

    private Slf4jHooks() {}

    static List<Hook> all() {
        List<Hook> hooks = new ArrayList<>();
        for (String level : List.of("Trace", "Debug", "Info", "Warn", "Error")) {
            LOGGERS.forEach(owner -> hooks.addAll(overloads(owner, level)));
            if (!level.equals("Trace") && !level.equals("Debug")) {
                hooks.addAll(overloads(NO_PROVIDER, level));
                hooks.add(Hook.inRuns(NO_PROVIDER, isEnabled(level), call -> true));
            }
        }
        return hooks;
    }

    private static String isEnabled(String level) {
        return "is" + level + "Enabled";
    }

    /** The parameters are an optional marker, the format, and then nothing, single values or an array of them. */
    private static List<Hook> overloads(String owner, String level) {
        List<Hook> hooks = new ArrayList<>();
        for (String marker : List.of("", "Lorg/slf4j/Marker;")) {
            for (String rest : List.of(")", "L", "[")) {
                hooks.add(Hook.inRuns(
                        owner,
                        level.toLowerCase(Locale.ROOT) + "(" + marker + "Ljava/lang/String;" + rest,
                        call -> log(call, level, marker.isEmpty() ? 0 : 1, rest.equals("["))));
            }
        }
        return hooks;
    }

    private static @Nullable Object log(Call call, String level, int format, boolean varargs)
            throws ReflectiveOperationException {
        Object logger = call.receiver();
        ClassLoader loader = logger.getClass().getClassLoader();
        Class<?> api = Class.forName("org.slf4j.Logger", false, loader);
        if (RunScope.capturingLogs() == null
                || !(boolean) api.getMethod(isEnabled(level)).invoke(logger)) {
            return null;
        }
        Object[] all = call.arguments();
        Object[] values = varargs ? (Object[]) all[format + 1] : Arrays.copyOfRange(all, format + 1, all.length);
        Object formatted = Class.forName("org.slf4j.helpers.MessageFormatter", true, loader)
                .getMethod("arrayFormat", String.class, Object[].class)
                .invoke(null, all[format] instanceof String text ? text : "null", values);
        LogLines.add(
                call.scope(),
                level.toUpperCase(Locale.ROOT),
                String.valueOf(api.getMethod("getName").invoke(logger)),
                String.valueOf(formatted.getClass().getMethod("getMessage").invoke(formatted)),
                (Throwable) formatted.getClass().getMethod("getThrowable").invoke(formatted));
        return Hook.DONE;
    }
}
