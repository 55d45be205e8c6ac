package dev.starling.node.service;

import dev.starling.internal.host.platform.Variables;
import java.io.File;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Starts this program without a launcher, for a service manager that can set no environment variables. */
final class JavaCommand {
    private static final List<String> OPTION_FILES =
            List.of("common", "server", "host", "streams", "tunnel", "ciphers", "up", "windows");
    private static final List<String> OPTION_VARIABLES =
            List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "STARLING_JAVA_OPTS");

    private JavaCommand() {}

    /** Returns the arguments of the JVM. */
    static List<String> arguments(ServiceDefinition service) {
        Path jars = ownJar().resolveSibling(".").normalize();
        List<String> words = new ArrayList<>();
        Stream.iterate(jars, Objects::nonNull, Path::getParent)
                .map(folder -> folder.resolve("launcher/jvm"))
                .filter(Files::isDirectory)
                .findFirst()
                .ifPresent(folder -> OPTION_FILES.forEach(name -> words.add("@" + folder.resolve(name + ".args"))));
        OPTION_VARIABLES.stream()
                .flatMap(name ->
                        Stream.of(service.variables().getOrDefault(name, "").split("\\s+")))
                .filter(option -> !option.isEmpty())
                .forEach(words::add);
        Optional.ofNullable(System.getProperty("jpackage.app-path"))
                .ifPresent(path -> words.add("-Djpackage.app-path=" + path));
        service.variablesWithLog().forEach((name, value) -> words.add(Variables.jvmOption(name, value)));
        words.addAll(List.of("-cp", jars + File.separator + "*", "dev.starling.cli.Starling"));
        words.addAll(service.arguments());
        return words;
    }

    static Path ownJar() {
        return Path.of(URI.create(JavaCommand.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toString()));
    }
}
