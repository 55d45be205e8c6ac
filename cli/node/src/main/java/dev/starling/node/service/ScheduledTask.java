package dev.starling.node.service;

import dev.starling.internal.store.disk.HomeFolder;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;

/** A task of the Windows Task Scheduler. Its action is {@code javaw.exe} itself, which opens no window and is the process that ending the task ends. */
final class ScheduledTask extends UserService {
    ScheduledTask(Map<String, String> environment) {
        super(environment);
    }

    @Override
    public Path file() {
        return HomeFolder.variable(environment, "LOCALAPPDATA")
                .orElseGet(this::home)
                .resolve("Starling/starling-up.xml");
    }

    /** This is UTF-16 with a byte order mark, as the Task Scheduler writes it. */
    @Override
    Charset charset() {
        return Charset.forName("x-UTF-16LE-BOM");
    }

    /** {@code RestartOnFailure} does not notice a process that exits, so a repeating trigger restarts it. The default priority is below normal. */
    @Override
    public String content(ServiceDefinition service) {
        // An SSH session of a local account has the workgroup in this variable, which names no account.
        String named = environment.getOrDefault("USERDOMAIN", "");
        String domain = named.equals("WORKGROUP") ? environment.getOrDefault("COMPUTERNAME", "") : named;
        String user = element("UserId", (domain.isEmpty() ? "" : domain + "\\") + System.getProperty("user.name", ""));
        Path java = Path.of(service.variables().getOrDefault("JAVA_HOME", ""), "bin", "javaw.exe");
        return """
                <?xml version="1.0" encoding="UTF-16"?>
                <!-- %s It has not been tested on Windows. -->
                <Task version="1.2" xmlns="http://schemas.microsoft.com/windows/2004/02/mit/task">
                  <Triggers>
                    <LogonTrigger>%s</LogonTrigger>
                    <TimeTrigger>
                      <Repetition><Interval>PT1M</Interval></Repetition>
                      <StartBoundary>2020-01-01T00:00:00</StartBoundary>
                    </TimeTrigger>
                  </Triggers>
                  <Principals><Principal id="Author">%s<LogonType>InteractiveToken</LogonType></Principal></Principals>
                  <Settings>
                    <MultipleInstancesPolicy>IgnoreNew</MultipleInstancesPolicy>
                    <DisallowStartIfOnBatteries>false</DisallowStartIfOnBatteries>
                    <StopIfGoingOnBatteries>false</StopIfGoingOnBatteries>
                    <ExecutionTimeLimit>PT0S</ExecutionTimeLimit>
                    <Priority>4</Priority>
                  </Settings>
                  <Actions Context="Author"><Exec>%s%s</Exec></Actions>
                </Task>
                """.formatted(
                        MARK,
                        user,
                        user,
                        element("Command", quoted(java.toString())),
                        element(
                                "Arguments",
                                JavaCommand.arguments(service).stream()
                                        .map(ScheduledTask::quoted)
                                        .collect(Collectors.joining(" "))));
    }

    /** Quotes a word for the C runtime. No shell reads it, but the Task Scheduler expands variables and has no escape for them. */
    private static String quoted(String word) {
        if (word.indexOf('%') >= 0) {
            throw unrepresentable(word, "a percent sign");
        }
        return "\"" + word.replaceAll("(\\\\+)(?=\"|\\z)", "$1$1").replace("\"", "\\\"") + "\"";
    }

    @Override
    boolean sendsSigterm() {
        return false;
    }

    /** {@code /Run} succeeds whether or not the program starts, and does nothing while an instance runs. */
    @Override
    void start(ManagerCalls calls) throws IOException {
        calls.run("schtasks", "/Create", "/F", "/TN", LABEL, "/XML", file().toString());
        calls.succeeds("schtasks", "/End", "/TN", LABEL);
        calls.run("schtasks", "/Run", "/TN", LABEL);
    }

    /** {@code /Delete} leaves a running instance alone, and the trigger must not start one after {@code /End}. */
    @Override
    void unregister(ManagerCalls calls) throws IOException {
        calls.succeeds("schtasks", "/Change", "/TN", LABEL, "/DISABLE");
        calls.succeeds("schtasks", "/End", "/TN", LABEL);
        calls.run("schtasks", "/Delete", "/F", "/TN", LABEL);
    }

    @Override
    boolean isRegistered(ManagerCalls calls) {
        return calls.succeeds("schtasks", "/Query", "/TN", LABEL);
    }
}
