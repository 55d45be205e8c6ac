package dev.starling.node.service;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * What a service runs.
 *
 * @param launcher finds the launcher script
 * @param arguments the arguments of Starling
 * @param variables the environment variables that the service needs
 * @param log the file for its output, where the service manager keeps no log
 */
public record ServiceDefinition(
        Supplier<Path> launcher, List<String> arguments, Map<String, String> variables, Path log) {
    Stream<String> command() {
        return Stream.concat(Stream.of(launcher.get().toString()), arguments.stream());
    }

    Map<String, String> variablesWithLog() {
        Map<String, String> all = new TreeMap<>(variables);
        all.put(ServiceLog.VARIABLE, log.toString());
        return all;
    }
}
