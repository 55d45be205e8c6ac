package dev.starling.browser;

import static org.junit.jupiter.api.Assertions.assertAll;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** The base of tests with pages and child processes, which it closes after each test. */
@Timeout(420)
abstract class ProcessFixture {
    private static final Map<List<String>, String> BUNDLES = new ConcurrentHashMap<>();

    final Chromium browser = Chromium.start();

    @TempDir
    Path folder;

    private final Path scripts;
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    /** The argument names the folder in evidence/ that has the tests' JavaScript and npm packages. */
    ProcessFixture(String scripts) {
        this.scripts = Environment.evidence(scripts);
    }

    @AfterEach
    final void closeAll() {
        opened.push(browser);
        assertAll(opened.stream().<Executable>map(resource -> resource::close));
    }

    final <T extends AutoCloseable> T closeLater(T resource) {
        opened.push(resource);
        return resource;
    }

    /** Starts a command of Starling that prints JSON events. */
    final Child starling(Host host, String... arguments) {
        return closeLater(new Child(host.starling(concat(arguments, "--json"))));
    }

    /** Starts {@code chat} or {@code cursors} in a room that is open and ephemeral, unless the arguments name a secret or a state folder. */
    final Child inRoom(Host host, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        if (!all.contains("--secret-file")) {
            all.add("--open");
        }
        if (!all.contains("--state")) {
            all.add("--ephemeral");
        }
        return starling(host, all.toArray(String[]::new));
    }

    /** Starts a script on Node.js, and waits until it is ready. */
    final Child node(Host host, String script, String... arguments) {
        ProcessBuilder command = host.command("node", concat(new String[] {script}, arguments));
        Child child = closeLater(new Child(command.directory(scripts.toFile())));
        child.report("ready");
        return child;
    }

    final String source(String path) throws IOException {
        return Files.readString(scripts.resolve(path));
    }

    /** Bundles a script with its npm packages. The option of esbuild selects the format. */
    final String bundle(String script, String option) {
        String entry = scripts.resolve(script).toString();
        String esbuild = scripts.resolve("node_modules/.bin/esbuild").toString();
        return BUNDLES.computeIfAbsent(List.of(entry, option), _ -> Host.LOCAL.run(esbuild, entry, "--bundle", option));
    }

    final String secretFile(String secret) {
        return Environment.writePrivate(folder.resolve("secret"), secret + "\n").toString();
    }

    /** Exports the room's page, and returns its folder. */
    final Path exportPage() {
        Path site = folder.resolve("site");
        if (!Files.exists(site)) {
            Child.output(Host.LOCAL.starling("cursors", "--export", site.toString()));
        }
        return site;
    }

    static String[] concat(String[] first, String... rest) {
        return Stream.concat(Stream.of(first), Stream.of(rest)).toArray(String[]::new);
    }
}
