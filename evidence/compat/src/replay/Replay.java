import static java.nio.charset.StandardCharsets.UTF_8;

import dev.starling.junit.Simulation;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/**
 * Replays codes through JUnit, and prints the schedule and the effects of each: {@code Replay CLASS FILE}. Each line of the file has a method
 * of the class, and optionally a value for {@code starling.replay}.
 */
public final class Replay {
    private static final Pattern SCHEDULE = Pattern.compile("\\b\\d+,(none|[a-z-]+:\\S+\\d)");

    private Replay() {}

    public static void main(String[] arguments) throws IOException {
        PrintStream out = new PrintStream(System.out, true, UTF_8);
        Launcher launcher = LauncherFactory.create();
        for (String line : Files.readAllLines(Path.of(arguments[1]))) {
            out.println(line);
            String[] words = (line + " ").split(" ", 2);
            Matcher schedule = SCHEDULE.matcher(run(launcher, arguments[0], words[0], words[1].strip()));
            if (schedule.find()) {
                out.println("  schedule " + schedule.group());
            }
            ReplayedTests.EFFECTS.forEach(effect -> out.println("  " + effect));
            ReplayedTests.EFFECTS.clear();
        }
    }

    /** Returns what the extension has printed. */
    private static String run(Launcher launcher, String tests, String method, String code) {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        System.setOut(new PrintStream(output, true, UTF_8));
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        launcher.execute(
                LauncherDiscoveryRequestBuilder.request()
                        .selectors(DiscoverySelectors.selectMethod(tests, method, Simulation.class))
                        .configurationParameter("starling.replay", code)
                        .build(),
                listener);
        for (var failure : listener.getSummary().getFailures()) {
            throw new IllegalStateException(method + " failed with the code " + code, failure.getException());
        }
        return output.toString(UTF_8);
    }
}
