package example;

import dev.starling.junit.Simulation;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Runs the classes and methods that its arguments name, and prints their failures. The package stands for an application outside Starling. */
public final class Main {
    private Main() {}

    public static void main(String[] arguments) {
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
        listener.getSummary()
                .getFailures()
                .forEach(failure -> System.out.println(
                        "\nFAILED " + failure.getTestIdentifier().getDisplayName() + " " + failure.getException()));
    }
}
