package dev.starling.node.service;

import dev.starling.internal.store.disk.HomeFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;

/** A user unit of systemd. */
final class SystemdUnit extends UserService {
    private static final String UNIT = "starling-up.service";

    SystemdUnit(Map<String, String> environment) {
        super(environment);
    }

    @Override
    public Path file() {
        return HomeFolder.variable(environment, "XDG_CONFIG_HOME")
                .orElseGet(() -> home().resolve(".config"))
                .resolve("systemd/user/" + UNIT);
    }

    /** systemd restricts the characters of a program's path, but not those of an argument, so a shell starts the program. */
    @Override
    public String content(ServiceDefinition service) {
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
                service.variables().entrySet().stream()
                        .map(one -> "Environment=" + quoted(one.getKey() + "=" + one.getValue()) + "\n")
                        .collect(Collectors.joining()),
                service.command().map(word -> quoted(word).replace("$", "$$")).collect(Collectors.joining(" ")));
    }

    /** Quotes a word as systemd.syntax(7) describes, and escapes the specifiers of systemd.unit(5). */
    private static String quoted(String word) {
        return "\""
                + printable(word).replace("\\", "\\\\").replace("\"", "\\\"").replace("%", "%%") + "\"";
    }

    @Override
    public String describeLog() {
        return "'journalctl --user -u starling-up'";
    }

    @Override
    void start(ManagerCalls calls) throws IOException {
        calls.run("systemctl", "--user", "daemon-reload");
        // The manager rarely shares the shell's XDG_CONFIG_HOME. Given a path, it links a unit that is outside its
        // folders.
        boolean usualFolder = file().startsWith(home().resolve(".config/systemd"));
        calls.run("systemctl", "--user", "enable", usualFolder ? UNIT : file().toString());
        calls.run("systemctl", "--user", "restart", UNIT);
    }

    @Override
    void unregister(ManagerCalls calls) throws IOException {
        calls.run("systemctl", "--user", "disable", "--now", UNIT);
    }

    @Override
    boolean isRegistered(ManagerCalls calls) {
        return calls.succeeds("systemctl", "--user", "is-active", UNIT);
    }
}
