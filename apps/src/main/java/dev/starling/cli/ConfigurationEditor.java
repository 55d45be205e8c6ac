package dev.starling.cli;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.identity.ConfigCommand;
import dev.starling.cli.profile.Configuration;
import dev.starling.cli.profile.SharedKey;
import dev.starling.node.profile.Setting;
import dev.starling.node.profile.TomlFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import picocli.CommandLine.Model.OptionSpec;

/** Sets a key of the configuration file, unless a command would refuse the value. */
record ConfigurationEditor(Shell shell) implements ConfigCommand.Editor {
    @Override
    public void set(TomlFile file, List<String> path, List<String> values) {
        Setting given = new Setting(path, values, Setting.Source.FLAG, "cannot set " + String.join(".", path));
        ConfigurationCheck check = new ConfigurationCheck(shell);
        check.mistakes(List.of(given)).stream().findFirst().ifPresent(mistake -> {
            throw new CommandFailed(mistake.message());
        });
        Set<String> before = refusals(file).keySet();
        file.set(path, typed(given, check.optionOf(given)));
        refusals(file).forEach((name, error) -> {
            if (name.equals(given.name()) || !before.contains(name)) {
                throw new CommandFailed(given.origin() + ": " + error);
            }
        });
    }

    private Map<String, String> refusals(TomlFile file) {
        Map<String, String> byName = new TreeMap<>();
        ConfigurationAudit.of(shell, new Configuration(Optional.empty(), file.settings(), Map.of()))
                .forEach((setting, error) -> byName.put(setting.name(), error));
        return byName;
    }

    private Object typed(Setting setting, Optional<OptionSpec> option) {
        String first = setting.values().getFirst();
        boolean list = option.map(OptionSpec::isMultiValue)
                .or(() -> SharedKey.named(setting.key()).map(SharedKey::isList))
                .orElse(setting.key().equals("allow"));
        if (list || setting.values().size() > 1) {
            return setting.values();
        }
        if (first.equals("true") || first.equals("false")) {
            return Boolean.parseBoolean(first);
        }
        // In the file, a relative path would refer to the file's folder.
        boolean path =
                option.map(one -> one.type() == Path.class).orElse(setting.key().equals(SharedKey.KEY.key()));
        return path && !first.isEmpty() ? shell.path(first).toAbsolutePath().toString() : first;
    }
}
