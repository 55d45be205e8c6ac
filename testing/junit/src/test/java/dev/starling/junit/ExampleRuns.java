package dev.starling.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Runs a disabled simulation test through JUnit. */
final class ExampleRuns {
    private ExampleRuns() {}

    /** Returns the failure's message, or an empty string if the test has passed. The settings are names and values in turn. */
    static String run(
            Class<?> examples, String method, Path reports, ByteArrayOutputStream printed, String... settings) {
        var request = LauncherDiscoveryRequestBuilder.request()
                .selectors(DiscoverySelectors.selectMethod(examples, method, Simulation.class))
                .configurationParameter("junit.jupiter.conditions.deactivate", "*DisabledCondition")
                .configurationParameter("starling.reports", reports.toString())
                .enableImplicitConfigurationParameters(false);
        for (int i = 0; i < settings.length; i += 2) {
            request.configurationParameter("starling." + settings[i], settings[i + 1]);
        }
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        PrintStream original = System.out;
        try {
            System.setOut(new PrintStream(printed, true, UTF_8));
            LauncherFactory.create().execute(request.build(), listener);
        } finally {
            System.setOut(original);
        }
        assertThat(listener.getSummary().getTestsStartedCount()).isOne();
        return listener.getSummary().getFailures().stream()
                .map(failure -> failure.getException().getMessage())
                .collect(Collectors.joining());
    }
}
