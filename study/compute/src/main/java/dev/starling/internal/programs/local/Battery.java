package dev.starling.internal.programs.local;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/**
 * Detects whether this computer runs on battery, on Linux and macOS. Other systems are assumed to be on mains power.
 */
record Battery(Path supplies) {
    private static final Path LINUX = Path.of("/sys/class/power_supply");
    private static final Path MAC = Path.of("/usr/bin/pmset");

    static Battery ofThisComputer() {
        return new Battery(LINUX);
    }

    boolean isDischarging() {
        try {
            return Files.isDirectory(supplies) ? linux() : Files.isExecutable(MAC) && mac();
        } catch (IOException unreadable) {
            return false;
        }
    }

    /** Looks for a discharging battery, ignoring those of peripherals such as a mouse (scope Device). */
    private boolean linux() throws IOException {
        try (DirectoryStream<Path> all = Files.newDirectoryStream(supplies)) {
            for (Path one : all) {
                if (hasValue(one, "type", "Battery")
                        && hasValue(one, "status", "Discharging")
                        && !hasValue(one, "scope", "Device")) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean hasValue(Path supply, String name, String word) throws IOException {
        Path file = supply.resolve(name);
        return Files.isReadable(file) && Files.readString(file).strip().equals(word);
    }

    private static boolean mac() throws IOException {
        Process pmset = new ProcessBuilder(MAC.toString(), "-g", "batt")
                .redirectErrorStream(true)
                .start();
        try {
            String output = new String(pmset.getInputStream().readAllBytes(), java.nio.charset.StandardCharsets.UTF_8);
            pmset.waitFor(5, TimeUnit.SECONDS);
            return output.contains("'Battery Power'");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
