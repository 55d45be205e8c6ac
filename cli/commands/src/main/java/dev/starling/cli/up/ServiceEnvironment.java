package dev.starling.cli.up;

import dev.starling.cli.frame.Shell;
import dev.starling.cli.profile.ProfileUse;
import dev.starling.cli.profile.SharedKey;
import dev.starling.node.profile.Setting;
import dev.starling.node.profile.UserFolders;
import dev.starling.node.service.ServiceProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The variables with which a service behaves like {@code up} in the installing shell.
 *
 * @param omitted the names of the variables that have a password, which other users could read in the service's file
 */
record ServiceEnvironment(Map<String, String> variables, List<String> omitted) {
    private static final Pattern INHERITED = Pattern.compile(
            "HOME|(LOCAL)?APPDATA|XDG_(CONFIG|DATA|CACHE)_HOME|LANG|LC_ALL|LC_CTYPE|(?i:(https?|all|no)_proxy)"
                    + "|JAVA_TOOL_OPTIONS|JDK_JAVA_OPTIONS|STARLING_(JAVA_OPTS|NO_TRAINING|DEBUG|UP_[A-Z_]+)");

    /** A service starts in another folder, so these must be absolute. */
    private static final Pattern PATHS = Pattern.compile("STARLING_(KEY|UP_(KEY|STATE|INBOX|TRUST))");

    static ServiceEnvironment of(Shell shell) {
        Map<String, String> variables = new TreeMap<>(Map.of("STARLING_NO_BUILD", "1", "JAVA_HOME", javaHome(shell)));
        List<String> omitted = new ArrayList<>();
        new TreeMap<>(shell.environment()).forEach((name, value) -> {
            if (value.isEmpty() || !concernsUp(name)) {
                return;
            }
            if (name.toLowerCase(Locale.ROOT).endsWith("_proxy") && value.indexOf('@') >= 0) {
                omitted.add(name);
            } else {
                variables.put(
                        name,
                        PATHS.matcher(name).matches()
                                ? shell.path(value).toAbsolutePath().toString()
                                : value);
            }
        });
        if (!shell.variable(UserFolders.HOME_VARIABLE).isEmpty()) {
            variables.put(
                    UserFolders.HOME_VARIABLE,
                    UserFolders.required(shell.environment()).data().toString());
        }
        variables.put(
                ServiceProcess.VARIABLE,
                ServiceProcess.folder(shell.environment()).toString());
        return new ServiceEnvironment(variables, omitted);
    }

    private static boolean concernsUp(String name) {
        return INHERITED.matcher(name).matches()
                || Arrays.stream(SharedKey.values())
                        .anyMatch(key -> ProfileUse.HOST.includes(key)
                                && Setting.variable(List.of(key.key())).equals(name));
    }

    /** Returns the folder of the running Java, preferably as the user has named it, because a link outlasts an upgrade. */
    private static String javaHome(Shell shell) {
        String running = System.getProperty("java.home", "");
        try {
            Path named = Path.of(shell.variable("JAVA_HOME"));
            return named.isAbsolute() && Files.isSameFile(named, Path.of(running)) ? named.toString() : running;
        } catch (IOException | InvalidPathException unusable) {
            return running;
        }
    }
}
