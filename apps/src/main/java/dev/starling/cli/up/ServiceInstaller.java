package dev.starling.cli.up;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Shell;
import dev.starling.net.FileProblems;
import dev.starling.net.disk.StagedFile;
import dev.starling.node.service.UserService;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/** Writes and removes the file of a user service, and calls the service manager. */
final class ServiceInstaller {
    private final Shell shell;
    private final UserService manager;
    private final Path file;

    ServiceInstaller(Shell shell, UserService manager) {
        this.shell = shell;
        this.manager = manager;
        file = manager.file(shell.environment());
    }

    static Optional<Path> onPath(Shell shell, String program) {
        String path = shell.variable("PATH").isEmpty() ? shell.variable("Path") : shell.variable("PATH");
        List<String> suffixes = File.separatorChar == '\\' ? List.of(".exe", ".cmd") : List.of("");
        return Arrays.stream(path.split(File.pathSeparator))
                .map(folder -> new File(folder))
                .filter(File::isAbsolute)
                .flatMap(folder -> suffixes.stream().map(suffix -> new File(folder, program + suffix)))
                .filter(candidate -> candidate.isFile() && candidate.canExecute())
                .map(File::toPath)
                .findFirst();
    }

    Path file() {
        return file;
    }

    void write(String content) {
        try {
            requireOwn();
            Files.createDirectories(Objects.requireNonNull(file.getParent()));
            StagedFile.replace(file, manager.encode(content), StagedFile.Access.DEFAULT);
        } catch (IOException e) {
            throw new CommandFailed("cannot write " + file + ": " + FileProblems.text(e));
        }
    }

    private void requireOwn() throws IOException {
        if (Files.exists(file) && !manager.isOwn(Files.readAllBytes(file))) {
            throw new CommandFailed(
                    file + " was not written by this command, so it stays as it is; move it away first");
        }
    }

    void start() {
        for (List<String> command : manager.startCommands(file)) {
            run(command).ifPresent(problem -> {
                throw new CommandFailed("wrote " + file + ", but the service does not run, because " + problem
                        + "; run this command again in a login session, or run 'starling up' yourself");
            });
        }
    }

    /** Returns whether there was a file. It is removed even if the service manager fails, so that the service does not start again. */
    boolean remove(Consumer<String> warnings) {
        try {
            requireOwn();
            if (!Files.exists(file)) {
                return false;
            }
            manager.stopCommands(file).stream()
                    .flatMap(command -> run(command).stream())
                    .forEach(problem -> warnings.accept("the service may still run, because " + problem));
            Files.delete(file);
            return true;
        } catch (IOException e) {
            throw new CommandFailed("cannot remove " + file + ": " + FileProblems.text(e));
        }
    }

    /** Runs a command, and returns the reason if it fails. */
    private Optional<String> run(List<String> command) {
        String quoted = "'" + String.join(" ", command) + "'";
        Optional<Path> program = onPath(shell, command.getFirst());
        if (program.isEmpty()) {
            return Optional.of("the program " + command.getFirst() + " is not on the PATH");
        }
        List<String> words = new ArrayList<>(command);
        words.set(0, program.get().toString());
        ProcessBuilder builder = new ProcessBuilder(words).redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().putAll(shell.environment());
        try {
            Process process = builder.start();
            process.getOutputStream().close();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return process.waitFor() == 0 ? Optional.empty() : Optional.of(quoted + " failed: " + output.strip());
        } catch (IOException e) {
            return Optional.of(quoted + " cannot be started: " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.of(quoted + " was interrupted");
        }
    }
}
