package dev.starling.node.service;

import dev.starling.net.disk.HomeFolder;
import dev.starling.peer.PeerException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The service managers, each with its file format and its commands. Only the support for systemd has been tested. */
public enum UserService {
    SYSTEMD,
    LAUNCHD,
    WINDOWS;

    /** The text that marks a file as Starling's own, which may be replaced and removed. */
    public static final String MARK = "Written by 'starling service install'.";

    private static final String UNIT = "starling-up.service";
    private static final String LABEL = "dev.starling.up";

    /** Returns the service manager of an operating system. */
    public static UserService of(String operatingSystem) {
        String system = operatingSystem.toLowerCase(Locale.ROOT);
        return system.startsWith("windows") ? WINDOWS : system.startsWith("mac") ? LAUNCHD : SYSTEMD;
    }

    /** Returns the place of the file, or throws with {@code STORAGE} if the user has no home folder. */
    public Path file(Map<String, String> environment) {
        Optional<Path> home = HomeFolder.variable(environment, "HOME");
        Optional<Path> file = switch (this) {
            case SYSTEMD ->
                HomeFolder.variable(environment, "XDG_CONFIG_HOME")
                        .or(() -> home.map(folder -> folder.resolve(".config")))
                        .map(folder -> folder.resolve("systemd/user/" + UNIT));
            case LAUNCHD -> home.map(folder -> folder.resolve("Library/LaunchAgents/" + LABEL + ".plist"));
            case WINDOWS ->
                HomeFolder.variable(environment, "LOCALAPPDATA")
                        .or(() -> home)
                        .map(folder -> folder.resolve("Starling/starling-up.xml"));
        };
        return file.orElseThrow(() -> new PeerException(
                PeerException.Code.STORAGE,
                "there is no folder for the service's file, because HOME is not set; set it"));
    }

    /** Returns the commands that register the file, and start or restart the service. */
    public List<List<String>> startCommands(Path file) {
        return switch (this) {
            case SYSTEMD ->
                List.of(
                        List.of("systemctl", "--user", "daemon-reload"),
                        List.of("systemctl", "--user", "enable", UNIT),
                        List.of("systemctl", "--user", "restart", UNIT));
            case LAUNCHD -> List.of(List.of("launchctl", "load", "-w", file.toString()));
            case WINDOWS ->
                List.of(
                        List.of("schtasks", "/Create", "/F", "/TN", LABEL, "/XML", file.toString()),
                        List.of("schtasks", "/Run", "/TN", LABEL));
        };
    }

    /** Returns the commands that stop the service and remove its registration. */
    public List<List<String>> stopCommands(Path file) {
        return switch (this) {
            case SYSTEMD -> List.of(List.of("systemctl", "--user", "disable", "--now", UNIT));
            case LAUNCHD -> List.of(List.of("launchctl", "unload", "-w", file.toString()));
            case WINDOWS ->
                List.of(List.of("schtasks", "/End", "/TN", LABEL), List.of("schtasks", "/Delete", "/F", "/TN", LABEL));
        };
    }

    /** Returns the bytes of a file. The Task Scheduler reads UTF-16. */
    public byte[] encode(String content) {
        return this == WINDOWS
                ? ("\ufeff" + content).getBytes(StandardCharsets.UTF_16LE)
                : content.getBytes(StandardCharsets.UTF_8);
    }

    /** Returns whether a file has the {@link #MARK}. */
    public boolean isOwn(byte[] file) {
        return new String(file, this == WINDOWS ? StandardCharsets.UTF_16LE : StandardCharsets.UTF_8).contains(MARK);
    }

    /**
     * Returns the text of the file.
     *
     * @param command the program and its arguments
     * @param variables the environment variables that the program needs
     * @throws PeerException with {@code BAD_ADDRESS} if the format cannot represent a value
     */
    public String content(List<String> command, Map<String, String> variables) {
        return switch (this) {
            case SYSTEMD -> unit(command, variables);
            case LAUNCHD -> propertyList(command, variables);
            case WINDOWS -> task(command, variables);
        };
    }

    /** systemd restricts the characters of a program's path, but not those of an argument, so a shell starts the program. */
    private static String unit(List<String> command, Map<String, String> variables) {
        return """
                # %s Use 'systemctl --user edit starling-up' for changes.
                [Unit]
                Description=Starling tunnels and contacts
                Documentation=man:starling-up(1)

                [Service]
                Type=notify
                %sExecStart=/bin/sh -c 'exec "$$@"' starling %s
                ExecReload=/bin/sh -c 'kill -HUP "$$MAINPID"'
                Restart=always
                RestartSec=5
                SuccessExitStatus=143

                [Install]
                WantedBy=default.target
                """.formatted(
                MARK,
                variables.entrySet().stream()
                        .map(one -> "Environment=" + quoted(one.getKey() + "=" + one.getValue()) + "\n")
                        .collect(Collectors.joining()),
                command.stream().map(word -> quoted(word).replace("$", "$$")).collect(Collectors.joining(" ")));
    }

    /** Quotes a word as systemd.syntax(7) describes, and escapes the specifiers of systemd.unit(5). */
    private static String quoted(String word) {
        return "\""
                + printable(word).replace("\\", "\\\\").replace("\"", "\\\"").replace("%", "%%") + "\"";
    }

    private static String propertyList(List<String> command, Map<String, String> variables) {
        return """
                <?xml version="1.0" encoding="UTF-8"?>
                <!-- %s It has not been tested on macOS. -->
                <plist version="1.0">
                <dict>
                  <key>Label</key><string>%s</string>
                  <key>ProgramArguments</key><array>%s</array>
                  <key>EnvironmentVariables</key><dict>%s</dict>
                  <key>RunAtLoad</key><true/>
                  <key>KeepAlive</key><true/>
                </dict>
                </plist>
                """.formatted(
                        MARK,
                        LABEL,
                        command.stream().map(word -> element("string", word)).collect(Collectors.joining()),
                        variables.entrySet().stream()
                                .map(one -> element("key", one.getKey()) + element("string", one.getValue()))
                                .collect(Collectors.joining()));
    }

    /** A task has no environment of its own, so cmd.exe sets the variables. */
    private static String task(List<String> command, Map<String, String> variables) {
        String line = variables.entrySet().stream()
                        .map(one -> "set " + forCmd(one.getKey() + "=" + one.getValue()) + " & ")
                        .collect(Collectors.joining())
                + command.stream().map(UserService::forCmd).collect(Collectors.joining(" "));
        return """
                <?xml version="1.0" encoding="UTF-16"?>
                <!-- %s It has not been tested on Windows. -->
                <Task version="1.2" xmlns="http://schemas.microsoft.com/windows/2004/02/mit/task">
                  <Triggers><LogonTrigger>%s</LogonTrigger></Triggers>
                  <Settings>
                    <DisallowStartIfOnBatteries>false</DisallowStartIfOnBatteries>
                    <StopIfGoingOnBatteries>false</StopIfGoingOnBatteries>
                    <ExecutionTimeLimit>PT0S</ExecutionTimeLimit>
                    <RestartOnFailure><Interval>PT1M</Interval><Count>255</Count></RestartOnFailure>
                  </Settings>
                  <Actions><Exec><Command>cmd.exe</Command>%s</Exec></Actions>
                </Task>
                """.formatted(
                        MARK,
                        element("UserId", System.getProperty("user.name", "")),
                        element("Arguments", "/d /s /c \"" + line + "\""));
    }

    private static String forCmd(String word) {
        if (word.contains("\"") || word.contains("%")) {
            throw unrepresentable(word, "a quotation mark or a percent sign");
        }
        return "\"" + word + "\"";
    }

    private static String element(String name, String text) {
        return "<" + name + ">"
                + printable(text).replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;") + "</" + name + ">";
    }

    private static String printable(String text) {
        if (text.chars().anyMatch(Character::isISOControl)) {
            throw unrepresentable(text, "a control character");
        }
        return text;
    }

    private static PeerException unrepresentable(String text, String what) {
        return new PeerException(
                PeerException.Code.BAD_ADDRESS,
                "\"" + text + "\" cannot be written into the service's file, because it has " + what
                        + "; use another path");
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
