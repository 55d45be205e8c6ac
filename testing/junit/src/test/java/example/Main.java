package example;

import dev.starling.junit.Simulation;
import java.util.logging.ConsoleHandler;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.slf4j.LoggerFactory;

/** Runs the classes and methods that its arguments name, and prints their failures. The package stands for an application outside Starling. */
public final class Main {
    private Main() {}

    public static void main(String[] arguments) {
        ConsoleHandler filtered = new ConsoleHandler();
        filtered.setLevel(Level.FINE);
        filtered.setFilter(line -> "passes the filter".equals(line.getMessage()));
        Logger.getLogger("").addHandler(filtered);
        var request = LauncherDiscoveryRequestBuilder.request();
        for (String name : arguments) {
            request.selectors(
                    name.contains("#")
                            ? DiscoverySelectors.selectMethod(
                                    "example." + name + "(" + Simulation.class.getName() + ")")
                            : DiscoverySelectors.selectClass("example." + name));
        }
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherFactory.create().execute(request.build(), listener);
        logOutsideRuns();
        listener.getSummary()
                .getFailures()
                .forEach(failure -> System.out.println(
                        "\nFAILED " + failure.getTestIdentifier().getDisplayName() + " " + failure.getException()));
    }

    private static void logOutsideRuns() {
        LoggerFactory.getLogger("example.Main").info("SLF4J after the runs");
        System.getLogger("example.Main").log(System.Logger.Level.INFO, "System.Logger after the runs");
        System.err.println("System.err after the runs");
        Logger logger = Logger.getLogger("example.Main");
        logger.setLevel(Level.FINE);
        logger.info("JUL after the runs");
        logger.fine("passes the filter");
        logger.fine("fails the filter");
    }
}
