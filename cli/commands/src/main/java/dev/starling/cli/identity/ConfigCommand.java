package dev.starling.cli.identity;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.profile.Configuration;
import dev.starling.cli.profile.SharedKey;
import dev.starling.cli.profile.Strictness;
import dev.starling.cli.session.BootstrapOption;
import dev.starling.cli.session.ProfileEdit;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.store.disk.StagedFile;
import dev.starling.node.profile.Setting;
import dev.starling.node.profile.Setting.Source;
import dev.starling.node.profile.TomlFile;
import dev.starling.node.profile.UserFolders;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code starling config}. */
@Command(
        header = "Show the configuration and its tunnels, or change a value.",
        description = {
            "A flag takes precedence over the environment, the environment over the configuration file, and the file over"
                    + " the default. The option --NAME of a command is the key NAME in its table, such as [seed], and the"
                    + " variable STARLING_COMMAND_NAME. The keys that this command always lists apply to all commands that have"
                    + " the option, and their variables are STARLING_NAME. Passwords are hidden, and values that a command would refuse are marked."
                    + " Exits with 2 if the file has any mistake.",
            "",
            "With --json {\"event\":\"profile\",\"config\",\"identity\",\"contacts\"}, and then for each value"
                    + " {\"event\":\"setting\",\"name\",\"values\",\"source\":\"flag|environment|file|default\",\"origin\"},"
                    + " with \"problem\" if it would be refused. A change prints {\"event\":\"saved|removed\",\"name\",\"config\"}."
        },
        footer = {
            "  starling config",
            "  starling config up.inbox ~/Inbox",
            "  starling config --unset expose.web",
            "  STARLING_BOOTSTRAP=192.0.2.7:9001 starling config"
        })
public final class ConfigCommand extends CliCommand {
    private static final int NAME_COLUMNS = 16;

    private final Supplier<List<Setting>> commandVariables;
    private final Function<Configuration, Map<Setting, String>> audit;
    private final Editor editor;

    /** Sets a key, or throws {@link CommandFailed} if the key is unknown or a command would refuse the value. */
    public interface Editor {
        void set(TomlFile file, List<String> path, List<String> values);
    }

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "KEY",
            description = "The key to change, such as bootstrap or up.inbox. The file keeps its comments.")
    private @Nullable String name;

    @Parameters(
            index = "1..*",
            arity = "0..*",
            paramLabel = "VALUE",
            description = "The new value, or the elements of a list.")
    private List<String> newValues = new ArrayList<>();

    @Option(names = "--unset", order = 1, description = "Remove KEY, which may be a table such as expose.web.")
    private boolean unset;

    @Mixin
    private final BootstrapOption bootstrap = new BootstrapOption(
            10,
            "Preview the settings that a command would use with this --bootstrap address; may be repeated. Nothing is saved.");

    @Option(
            names = "--key",
            paramLabel = "FILE",
            order = 11,
            description = "Preview the settings that a command would use with this --key file. Nothing is saved.")
    private @Nullable Path key;

    /**
     * Creates the command.
     *
     * @param commandVariables returns the variables that set an option of one command
     * @param audit returns the error for each setting that a command would refuse
     */
    public ConfigCommand(
            Shell shell,
            Supplier<List<Setting>> commandVariables,
            Function<Configuration, Map<Setting, String>> audit,
            Editor editor) {
        super(shell);
        this.editor = editor;
        this.commandVariables = commandVariables;
        this.audit = audit;
    }

    @Override
    public Strictness strictness() {
        return name == null ? Strictness.WHOLE_FILE : Strictness.IDENTITY_ONLY;
    }

    @Override
    public int run(Console console) {
        if (name == null && !unset) {
            return show(console);
        }
        if (name == null || newValues.isEmpty() != unset) {
            throw usage(
                    "give KEY and VALUE to set a value, or --unset KEY to remove one; 'starling config' shows all values");
        }
        String key = name;
        change(asUsageError(() -> TomlFile.pathOf(key)), console);
        return ExitCode.DONE;
    }

    private <T> T asUsageError(Supplier<T> step) {
        try {
            return step.get();
        } catch (CommandFailed | IllegalArgumentException e) {
            throw usage(String.valueOf(e.getMessage()));
        }
    }

    private void change(List<String> path, Console console) {
        String dotted = String.join(".", path);
        boolean secret = newValues.stream()
                .anyMatch(value -> !withoutPassword(path.getLast(), value).equals(value));
        Path changed = ProfileEdit.editAccess(
                this,
                console,
                secret ? StagedFile.Access.OWNER_ONLY : StagedFile.Access.DEFAULT,
                file -> asUsageError(() -> edit(file, path)));
        ProfileEdit.reloadUp(this, console);
        String event = unset ? "removed" : "saved";
        console.result(
                () -> new ChangeEvent(event, dotted, changed.toString()),
                () -> TerminalText.inline(event + " " + dotted + " in " + changed));
    }

    private TomlFile edit(TomlFile file, List<String> path) {
        if (!unset) {
            editor.set(file, path, newValues);
        } else if (file.settings().stream().anyMatch(one -> Collections.indexOfSubList(one.path(), path) == 0)) {
            file.remove(path);
        } else {
            throw new CommandFailed("the file has no key or table " + String.join(".", path)
                    + "; 'starling config' shows the names, and a part with a dot needs double quotes");
        }
        return file;
    }

    private int show(Console console) {
        printFiles(console);
        Map<String, Setting> all = new LinkedHashMap<>();
        for (SharedKey shared : SharedKey.values()) {
            all.put(
                    shared.key(),
                    new Setting(List.of(shared.key()), List.of(shared.defaultText()), Source.DEFAULT, "default"));
        }
        List<Setting> weakestFirst = new ArrayList<>(configuration().inFile());
        for (SharedKey shared : SharedKey.values()) {
            shared.fromEnvironment(shell().environment()).ifPresent(weakestFirst::add);
        }
        weakestFirst.addAll(commandVariables.get());
        if (!bootstrap.addresses().isEmpty()) {
            weakestFirst.add(new Setting(
                    List.of("bootstrap"),
                    bootstrap.addresses().stream().map(Multiaddr::toString).toList(),
                    Source.FLAG,
                    "the flag --bootstrap"));
        }
        if (key != null) {
            weakestFirst.add(new Setting(List.of("key"), List.of(key.toString()), Source.FLAG, "the flag --key"));
        }
        weakestFirst.stream().filter(one -> !one.key().isEmpty()).forEach(one -> all.put(one.name(), one));
        Map<String, String> problems = new HashMap<>();
        Map<Setting, String> refusals = audit.apply(configuration());
        refusals.forEach((refused, error) -> {
            all.putIfAbsent(refused.name(), refused);
            problems.putIfAbsent(refused.name(), withoutPasswords(refused, error));
        });
        all.values().forEach(setting -> print(setting, problems.get(setting.name()), console));
        if (refusals.keySet().stream().anyMatch(setting -> setting.source() == Source.FILE)) {
            console.note("the configuration file has values that a command would refuse; correct the marked lines");
            return ExitCode.USAGE;
        }
        return ExitCode.DONE;
    }

    private void printFiles(Console console) {
        Optional<UserFolders> folders = UserFolders.of(shell().environment());
        Optional<Path> identity = folders.filter(UserFolders::hasIdentity).map(UserFolders::identityFile);
        Optional<Path> contacts = folders.map(UserFolders::contactsFile);
        console.result(
                () -> new ProfileEvent(textOrNull(configurationFile()), textOrNull(identity), textOrNull(contacts)),
                () -> row("config file", text(configurationFile())) + "\n" + row("identity", text(identity)) + "\n"
                        + row("contacts", text(contacts)) + "\n");
    }

    private static @Nullable String textOrNull(Optional<Path> path) {
        return path.map(Path::toString).orElse(null);
    }

    private static String text(Optional<Path> path) {
        return path.map(Path::toString).orElse("none; 'starling init' creates it");
    }

    private static String row(String name, String value) {
        return TerminalText.inline(name + " ".repeat(Math.max(1, NAME_COLUMNS - name.length())) + value);
    }

    private static void print(Setting setting, @Nullable String problem, Console console) {
        List<String> values = setting.values().stream()
                .map(value -> withoutPassword(setting.key(), value))
                .toList();

        console.result(
                () -> new SettingEvent(
                        setting.name(),
                        setting.source() == Source.DEFAULT ? List.of() : values,
                        setting.source().name().toLowerCase(Locale.ROOT),
                        setting.origin(),
                        Optional.ofNullable(problem)),
                () -> row(setting.name(), values.isEmpty() ? "none" : String.join(", ", values)) + "  "
                        + console.paint().faint("(" + TerminalText.inline(setting.origin()) + ")")
                        + (problem == null ? "" : "\n" + console.paint().strong(row("", problem))));
    }

    private static String withoutPasswords(Setting setting, String error) {
        String text = error;
        for (String value : setting.values()) {
            text = value.isEmpty() ? text : text.replace(value, withoutPassword(setting.key(), value));
        }
        return text;
    }

    private static String withoutPassword(String key, String value) {
        if (key.contains("password") || key.equals("secret") || key.equals("token") || key.equals("code")) {
            return "***";
        }
        if (key.equals("turn-user")) {
            return value.replaceFirst("(?s):.*", ":***");
        }
        return value.replaceFirst("(?s)^((?:turn:|[a-z]+://)?[^:@]*):.*@", "$1:***@");
    }

    record ChangeEvent(String event, String name, String config) implements JsonEvent {}

    record ProfileEvent(
            @Nullable String config,
            @Nullable String identity,
            @Nullable String contacts) implements JsonEvent {}

    record SettingEvent(String name, List<String> values, String source, String origin, Optional<String> problem)
            implements JsonEvent {}
}
