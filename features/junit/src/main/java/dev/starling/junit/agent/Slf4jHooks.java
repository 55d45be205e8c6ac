package dev.starling.junit.agent;

import dev.starling.junit.logging.LogLines;
import dev.starling.junit.scope.RunScope;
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
            String method = level.toLowerCase(Locale.ROOT) + "(";
            String isEnabled = "is" + level + "Enabled";
            LOGGERS.forEach(owner -> hooks.add(Hook.inRuns(owner, method, call -> log(call, level, isEnabled))));
            if (!level.equals("Trace") && !level.equals("Debug")) {
                hooks.add(Hook.inRuns(NO_PROVIDER, method, call -> log(call, level, isEnabled)));
                hooks.add(Hook.inRuns(NO_PROVIDER, isEnabled, call -> true));
            }
        }
        return hooks;
    }

    private static @Nullable Object log(Call call, String level, String isEnabled) throws ReflectiveOperationException {
        Object logger = call.receiver();
        ClassLoader loader = logger.getClass().getClassLoader();
        Class<?> api = Class.forName("org.slf4j.Logger", false, loader);
        if (RunScope.capturingLogs() == null || !(boolean) api.getMethod(isEnabled).invoke(logger)) {
            return null;
        }
        // The arguments are an optional marker, the format, and then the values, either one by one or as an array.
        Object[] all = call.arguments();
        int format = all.length > 1 && !(all[0] instanceof String) && all[1] instanceof String ? 1 : 0;
        Object[] values = all.length == format + 2 && all[format + 1] instanceof Object[] array
                ? array
                : Arrays.copyOfRange(all, format + 1, all.length);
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
