package dev.starling.cli.tunnel;

import dev.starling.cli.address.PeerAddressConverter;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.profile.Configuration;
import dev.starling.net.tunnel.TunnelAddress;
import dev.starling.net.tunnel.Tunnels;
import dev.starling.node.host.ForwardDeclaration;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.Mistake;
import dev.starling.node.profile.Setting;
import dev.starling.node.profile.TomlContent;
import dev.starling.node.profile.TunnelDeclaration;
import dev.starling.peer.PeerException;
import dev.starling.reach.Ticket;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import picocli.CommandLine.TypeConversionException;

/** Reads the tables {@code [expose.NAME]} and {@code [forward.NAME]} of the configuration file. */
public final class DeclaredTunnels {
    private static final Map<String, List<String>> KEYS =
            Map.of("expose", List.of("target", "allow", "public"), "forward", List.of("peer", "name", "local"));

    private DeclaredTunnels() {}

    /** Returns the keys of a table that declares a tunnel, or an empty list for any other table. */
    public static List<String> keysOf(List<String> table) {
        return table.size() == 2 ? KEYS.getOrDefault(table.getFirst(), List.of()) : List.of();
    }

    /** Returns the tunnels that the file declares for a command, in order. */
    static List<Table> of(Configuration configuration, String command) {
        Map<String, Table> tables = new LinkedHashMap<>();
        for (Setting setting : configuration.content().settings()) {
            if (!keysOf(setting.table()).isEmpty() && setting.table().getFirst().equals(command)) {
                tables.computeIfAbsent(
                                setting.table().getLast(),
                                name -> new Table(
                                        command,
                                        name,
                                        setting.origin(),
                                        new LinkedHashMap<>(),
                                        configuration.content()))
                        .settings()
                        .put(setting.key(), setting);
            }
        }
        return List.copyOf(tables.values());
    }

    /** Returns the {@code [expose.NAME]} tables, or throws {@link CommandFailed} with the line of an invalid value. */
    public static List<TunnelDeclaration> exposes(Configuration configuration) {
        return of(configuration, "expose").stream().map(DeclaredTunnels::expose).toList();
    }

    /** A contact's name need not be known yet. */
    static ForwardDeclaration forward(Table table) {
        return new ForwardDeclaration(table.name(), peerOf(table), serviceOf(table), table.address("local"));
    }

    private static String peerOf(Table table) {
        try {
            return table.required("peer", text -> {
                if (Contacts.isName(text)) {
                    return Contacts.checkedName(text);
                }
                return Ticket.isTicket(text)
                        ? Ticket.parse(text).toString()
                        : new PeerAddressConverter().convert(text).toString();
            });
        } catch (TypeConversionException e) {
            throw table.invalid("peer", String.valueOf(e.getMessage()));
        }
    }

    static String serviceOf(Table table) {
        try {
            return serviceName(table.text("name").orElse(table.name()));
        } catch (PeerException e) {
            throw table.invalid("name", String.valueOf(e.getMessage()));
        }
    }

    /** Accepts the protocol id too, which Kubo's users know. */
    static String serviceName(String text) {
        String bare = text.replaceFirst("^/x/", "");
        Tunnels.protocol(bare);
        return bare;
    }

    static TunnelDeclaration expose(Table table) {
        TunnelAddress server = table.address("target");
        if (table.flag("public") && !table.list("allow").isEmpty()) {
            throw table.invalid("allow", "set either allow = [\"PEER\"] or public = true, but not both");
        }
        try {
            return declaration(table.name(), server, table.list("allow"), table.flag("public"));
        } catch (PeerException e) {
            throw table.invalid("allow", String.valueOf(e.getMessage()));
        }
    }

    static TunnelDeclaration declaration(String service, TunnelAddress server, List<String> peers, boolean open) {
        Tunnels.protocol(service);
        if (server.path().isEmpty() && server.port() == 0) {
            throw new PeerException(
                    PeerException.Code.BAD_ADDRESS,
                    "the target " + server + " has port 0; give the port on which that server listens");
        }
        return new TunnelDeclaration(
                service, server, peers.stream().map(DeclaredTunnels::allowEntry).toList(), open);
    }

    /** Returns a contact's name, a peer id or the entry for the fleet. */
    static String allowEntry(String peer) {
        if (peer.equals(TunnelDeclaration.FLEET)) {
            return peer;
        }
        if (Contacts.isName(peer)) {
            return Contacts.checkedName(peer);
        }
        List<String> several = wordsOf(peer);
        if (several.size() > 1) {
            throw new PeerException(
                    PeerException.Code.BAD_ADDRESS,
                    "\"" + peer + "\" names several peers; in the configuration file, write a list: [\""
                            + String.join("\", \"", several) + "\"]");
        }
        if (peer.startsWith("fleet:")) {
            throw new PeerException(
                    PeerException.Code.BAD_ADDRESS,
                    "\"" + peer + "\" names no peer; write fleet:all, or only a machine's name");
        }
        return Ticket.parse(peer).peerId().toString();
    }

    /** Divides an entry that names several peers. A ticket may contain white space. */
    static List<String> wordsOf(String entry) {
        return List.of(entry.strip().split(Ticket.isTicket(entry) ? "\\s*[,;]\\s*" : "[,;\\s]+"));
    }

    /** One declaration. Its methods throw {@link CommandFailed} with the line of a missing or invalid value. */
    record Table(String command, String name, String origin, Map<String, Setting> settings, TomlContent file) {
        /** Returns the first syntax error, unknown key or contradiction. */
        Optional<Mistake> malformation() {
            return file.mistakes().stream()
                    .filter(one -> one.invalidates(List.of(command, name)))
                    .findFirst();
        }

        Table requireWellFormed(CliCommand user) {
            malformation().ifPresent(mistake -> {
                throw user.usage(mistake.message());
            });
            return this;
        }

        /** Returns a table for each value of a key, which an invalid table may repeat. */
        List<Table> occurrences(String key) {
            return file.settings().stream()
                    .filter(one -> one.path().equals(List.of(command, name, key)))
                    .map(one -> new Table(command, name, origin, Map.of(key, one), file))
                    .toList();
        }

        List<String> list(String key) {
            Setting setting = settings.get(key);
            return setting == null ? List.of() : setting.values();
        }

        Optional<String> text(String key) {
            if (list(key).size() > 1) {
                throw invalid(key, key + " takes one value, not a list; remove the brackets and keep one value");
            }
            return list(key).stream().findFirst();
        }

        <T> T required(String key, Function<String, T> parser) {
            String text =
                    text(key).orElseThrow(() -> invalid(key, "the key " + key + " is missing; add it to this table"));
            try {
                return parser.apply(text);
            } catch (PeerException e) {
                throw invalid(key, String.valueOf(e.getMessage()));
            }
        }

        /** Returns an address. A relative socket path refers to the file's folder, because commands run in any folder. */
        TunnelAddress address(String key) {
            Path folder = Optional.ofNullable(settings.get(key))
                    .flatMap(Setting::folder)
                    .orElse(Path.of(""));
            return required(key, text -> TunnelAddress.parse(text, folder));
        }

        boolean flag(String key) {
            String text = text(key).orElse("false");
            if (!text.equals("true") && !text.equals("false")) {
                throw invalid(key, key + " must be true or false, not \"" + text + "\"");
            }
            return text.equals("true");
        }

        CommandFailed invalid(String key, String problem) {
            Setting setting = settings.get(key);
            return new CommandFailed(
                    (setting == null ? origin : setting.origin()) + ", in [" + command + "." + name + "]: " + problem);
        }
    }
}
