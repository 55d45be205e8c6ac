package dev.starling.node.profile;

import dev.starling.core.Bytes;
import dev.starling.internal.host.platform.CommandShell;
import dev.starling.internal.host.platform.Platform;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.disk.StagedFile;
import dev.starling.node.fleet.Member;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The OpenSSH configuration that leads each contact's name to its service {@code ssh}. While the file exists, each command that uses the contacts maintains it.
 *
 * <p>It makes {@code starling forward NAME ssh --stdio} the {@code ProxyCommand} of each name, so the name reaches that contact or fails,
 * whatever its letter case, the port, and the user's own {@code HostName}, proxies and connection sharing for it. A proxy that the user
 * sets for an alias takes precedence.
 */
public record SshConfig(UserFolders folders) {
    public static final String SERVICE = "ssh";

    private static final String HEADER =
            "# Starling rewrites this file. Delete it to stop that, and put your own options into ~/.ssh/config.\n";
    private static final String PROGRAM = "# Program: ";
    private static final Pattern NAME_LINE = Pattern.compile("(?m)^(?:Host|Match originalhost) (\\S+)$");
    private static final Pattern POSSIBLE_ALIAS = Pattern.compile("(?i)^(?:HostName|Include)\\b");

    public Path path() {
        return folders.data().resolve("ssh_config");
    }

    /** Returns the line with which the user's configuration includes the file, or throws with {@code STORAGE}. */
    public String includeLine() {
        String text = path().toString().replace(path().getFileSystem().getSeparator(), "/");
        // Versions of OpenSSH disagree on how to escape these characters.
        if (!text.matches("[^\"\\\\%$*?\\[\\p{Cc}]*")) {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    "OpenSSH cannot include " + path()
                            + ", because the path has one of the characters \" \\ % $ * ? [; move the profile to another folder");
        }
        return "Include \"" + text + "\"";
    }

    /** Writes the file, or throws with {@code STORAGE}. SSH will start the launcher and the profile that the environment names. */
    public void write(Contacts contacts, Map<String, String> environment) {
        folders.create(folders.data());
        TomlFile.write(path(), text(contacts, present(), program(environment)), StagedFile.Access.OWNER_ONLY);
    }

    private String present() {
        return Files.exists(path()) ? new String(TomlFile.bytesOf(path()), StandardCharsets.UTF_8) : "";
    }

    /** Brings the names up to date if the file exists, or throws with {@code STORAGE}. */
    public void update(Contacts contacts, Map<String, String> environment) {
        if (!Files.exists(path())) {
            return;
        }
        String before = present();
        String program = before.lines()
                .filter(line -> line.startsWith(PROGRAM))
                .map(line -> line.substring(PROGRAM.length()))
                .findFirst()
                .orElseGet(() -> program(environment));
        String after = text(contacts, before, program);
        if (!after.equals(before)) {
            TomlFile.write(path(), after, StagedFile.Access.OWNER_ONLY);
        }
    }

    /** SSH may run with another {@code PATH}, as under cron. Only the launcher for POSIX systems passes its own path. */
    private String program(Map<String, String> environment) {
        String launcher = environment.getOrDefault("STARLING_LAUNCHER", "");
        if (launcher.isEmpty()) {
            return Platform.of(path()).launcher();
        }
        List<String> words = new ArrayList<>();
        if (!environment.getOrDefault(UserFolders.HOME_VARIABLE, "").isEmpty()) {
            words.addAll(List.of("env", UserFolders.HOME_VARIABLE + "=" + folders.data()));
        }
        words.add(Path.of(launcher).toAbsolutePath().toString());
        String command = words.stream().map(CommandShell.POSIX::quote).collect(Collectors.joining(" "));
        return command.matches("\\P{Cc}*")
                ? command.replace("%", "%%")
                : Platform.of(path()).launcher();
    }

    private static Set<String> names(Contacts contacts, String before) {
        Set<String> names = new TreeSet<>(contacts.all().keySet());
        contacts.fleet().others().forEach(member -> names.addAll(member.formerNames()));
        // The name of a removed machine must fail, and not lead to whatever the local network calls by that name.
        contacts.removedNames().forEach(names::add);
        // So must the name of an entry that cannot be read, which may be any earlier one.
        names.addAll(contacts.damagedNames());
        if (!contacts.isComplete()) {
            NAME_LINE.matcher(before).results().forEach(line -> names.add(line.group(1)));
        }
        names.removeIf(Member.NAME.asMatchPredicate().negate());
        return names;
    }

    /** {@code Match originalhost} ignores the letter case and any {@code HostName}; the line {@code Host} serves shell completion. */
    private static String text(Contacts contacts, String before, String program) {
        Set<String> names = names(contacts, before);
        StringBuilder text = new StringBuilder(HEADER + PROGRAM + program + "\n");
        for (String name : names) {
            boolean listed = contacts.named(name).isPresent() || contacts.isDamaged(name);
            text.append(listed ? "\nHost " + name : "").append(block("originalhost", name, program));
        }
        // These match the HostName of an alias. They follow all names, because the first value of an option counts.
        names.forEach(name -> text.append(block("host", name, program)));
        return text.toString();
    }

    /**
     * A proxy command ignores the port. The other options keep a setting for all hosts from redirecting the login, or from reusing another
     * host's connection.
     */
    private static String block(String criterion, String name, String program) {
        return """

                Match %4$s %1$s
                    HostName %1$s
                    HostKeyAlias %1$s
                    ProxyCommand %2$s forward %1$s %3$s --stdio
                    ProxyUseFdpass no
                    ControlPath none
                """.formatted(name, program, SERVICE, criterion);
    }

    /**
     * Makes {@link #includeLine} the first line of the user's configuration, unless that has it already. If an alias may follow, the line is
     * repeated at the end, where SSH knows the alias's {@code HostName}. The other bytes stay.
     */
    public void install(Path userConfig) {
        String line = includeLine();
        folders.create(Objects.requireNonNull(userConfig.toAbsolutePath().getParent()));
        Bytes before = ProfileFiles.mayExist(userConfig) ? Bytes.wrap(TomlFile.bytesOf(userConfig)) : Bytes.EMPTY;
        List<String> lines = before.text()
                .lines()
                .map(one -> one.replace("\ufeff", "").strip())
                .toList();
        String head = lines.contains(line) ? "" : line + "\n";
        String tail = lines.stream().skip(lines.lastIndexOf(line) + 1L).anyMatch(POSSIBLE_ALIAS.asPredicate())
                ? "\n# This leads the aliases above to Starling's contacts.\nHost *\n" + line + "\n"
                : "";
        if (head.isEmpty() && tail.isEmpty()) {
            return;
        }
        // OpenSSH for Windows accepts a byte order mark, which must stay first.
        int start = before.text().startsWith("\ufeff") ? Bytes.utf8("\ufeff").length() : 0;
        try {
            StagedFile.replaceTarget(
                    userConfig,
                    Bytes.concat(
                                    before.slice(0, start),
                                    Bytes.utf8(head),
                                    before.slice(start, before.length()),
                                    Bytes.utf8(tail))
                            .toArray(),
                    StagedFile.Access.OWNER_ONLY);
        } catch (IOException e) {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    "cannot write " + userConfig + ": " + FileProblems.text(e) + "; add this line at its top: " + line,
                    e);
        }
    }
}
