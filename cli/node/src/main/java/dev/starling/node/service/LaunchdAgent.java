package dev.starling.node.service;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;

/** An agent of launchd. It avoids {@code launchctl load} and {@code unload}, which exit with 0 even if they fail. */
final class LaunchdAgent extends UserService {
    LaunchdAgent(Map<String, String> environment) {
        super(environment);
    }

    @Override
    public Path file() {
        return home().resolve("Library/LaunchAgents/" + LABEL + ".plist");
    }

    /** By default, launchd would throttle the process, restart it every ten seconds, and kill it during its drain. */
    @Override
    public String content(ServiceDefinition service) {
        return """
                <?xml version="1.0" encoding="UTF-8"?>
                <!-- %s It has not been tested on macOS. -->
                <plist version="1.0">
                <dict>
                  <key>Label</key><string>%s</string>
                  <key>ProgramArguments</key><array>%s</array>
                  <key>EnvironmentVariables</key><dict>%s</dict>
                  <key>StandardErrorPath</key>%s
                  <key>RunAtLoad</key><true/>
                  <key>KeepAlive</key><true/>
                  <key>ProcessType</key><string>Interactive</string>
                  <key>ThrottleInterval</key><integer>30</integer>
                  <key>ExitTimeOut</key><integer>50</integer>
                </dict>
                </plist>
                """.formatted(
                        MARK,
                        LABEL,
                        service.command().map(word -> element("string", word)).collect(Collectors.joining()),
                        service.variablesWithLog().entrySet().stream()
                                .map(one -> element("key", one.getKey()) + element("string", one.getValue()))
                                .collect(Collectors.joining()),
                        element("string", service.log().toString()));
    }

    @Override
    void start(ManagerCalls calls) throws IOException {
        unregister(calls);
        // Earlier releases have left the label disabled, with 'unload -w'.
        calls.run("launchctl", "enable", target(calls));
        calls.run("launchctl", "bootstrap", domain(calls), file().toString());
    }

    /** The exit code of {@code bootout} says little: it fails if nothing is loaded, and returns before the label is free. */
    @Override
    void unregister(ManagerCalls calls) throws IOException {
        String target = target(calls);
        calls.succeeds("launchctl", "bootout", target);
        if (!calls.await(() -> !calls.succeeds("launchctl", "print", target))) {
            throw new IOException("'launchctl bootout " + target + "' has not unloaded it");
        }
    }

    @Override
    boolean isRegistered(ManagerCalls calls) throws IOException {
        return calls.succeeds("launchctl", "print", target(calls));
    }

    private static String domain(ManagerCalls calls) throws IOException {
        return "gui/" + calls.run("id", "-u");
    }

    private static String target(ManagerCalls calls) throws IOException {
        return domain(calls) + "/" + LABEL;
    }
}
