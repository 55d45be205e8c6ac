package dev.starling.node.profile;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.net.FileProblems;
import dev.starling.net.disk.StagedFile;
import dev.starling.node.fleet.Member;
import dev.starling.peer.PeerException;
import dev.starling.platform.Platform;
import dev.starling.reach.Ticket;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** The OpenSSH configuration that leads each contact's name to its service {@code ssh}. While the file exists, {@code starling up} maintains it. */
public record SshConfig(UserFolders folders) {
    public static final String SERVICE = "ssh";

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

    /**
     * Writes the file, or throws with {@code STORAGE}.
     *
     * @param ports the local ports of {@code up}. A contact without one is reached through {@code starling forward}
     */
    public void write(Contacts contacts, Map<PeerId, Integer> ports) {
        String program = Platform.of(path()).launcher();
        StringBuilder text = new StringBuilder(
                "# Starling rewrites this file. Delete it to stop that, and put your own options into ~/.ssh/config.\n");
        Map<String, Ticket> hosts = new TreeMap<>(contacts.all());
        contacts.fleet().others().stream()
                .flatMap(member -> member.formerNames().stream())
                .filter(Member.NAME.asMatchPredicate())
                .forEach(name -> contacts.named(name).ifPresent(ticket -> hosts.put(name, ticket)));
        hosts.forEach((name, ticket) -> {
            Integer port = ports.get(ticket.peerId());
            List<String> options = port == null
                    ? List.of("ProxyCommand " + program + " forward " + name + " " + SERVICE + " --stdio")
                    // Without these options, a setting for all hosts could skip the host key's check, use a proxy,
                    // or reuse the connection to another contact.
                    : List.of(
                            "HostName 127.0.0.1",
                            "Port " + port,
                            "NoHostAuthenticationForLocalhost no",
                            "CheckHostIP no",
                            "ProxyCommand none",
                            "ControlPath none");
            text.append("\nHost ")
                    .append(name)
                    .append("\n    HostKeyAlias ")
                    .append(name)
                    .append('\n');
            options.forEach(option -> text.append("    ").append(option).append('\n'));
        });
        folders.create(folders.data());
        TomlFile.write(path(), text.toString(), StagedFile.Access.OWNER_ONLY);
    }

    /** Makes {@link #includeLine} the first line of the user's configuration, unless that has it already. The other bytes stay. */
    public void install(Path userConfig) {
        String line = includeLine();
        folders.create(Objects.requireNonNull(userConfig.toAbsolutePath().getParent()));
        Bytes before = ProfileFiles.mayExist(userConfig) ? Bytes.wrap(TomlFile.bytesOf(userConfig)) : Bytes.EMPTY;
        if (before.text()
                .lines()
                .anyMatch(one -> one.replace("\ufeff", "").strip().equals(line))) {
            return;
        }
        // OpenSSH for Windows accepts a byte order mark, which must stay first.
        int start = before.text().startsWith("\ufeff") ? Bytes.utf8("\ufeff").length() : 0;
        try {
            StagedFile.replaceTarget(
                    userConfig,
                    Bytes.concat(before.slice(0, start), Bytes.utf8(line + "\n"), before.slice(start, before.length()))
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
