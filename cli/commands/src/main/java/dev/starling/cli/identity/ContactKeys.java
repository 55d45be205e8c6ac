package dev.starling.cli.identity;

import dev.starling.cli.profile.OptionTrait;
import dev.starling.node.profile.Setting;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/** The configuration keys that name contacts. A key counts in every table, because a misplaced one may be moved later. */
final class ContactKeys {
    private final Supplier<CommandSpec> program;
    private @Nullable List<String> keys;

    /** @param program builds the model of all commands, which is slow */
    ContactKeys(Supplier<CommandSpec> program) {
        this.program = program;
    }

    /** Returns the settings that name a contact. */
    List<Setting> naming(String contact, List<Setting> settings) {
        return settings.stream()
                .filter(setting -> !setting.valuesAfterRenaming(contact, "").equals(setting.values()))
                .filter(setting -> keys().contains(setting.key()))
                .toList();
    }

    private List<String> keys() {
        if (keys == null) {
            keys = OptionTrait.NAMES_CONTACTS.keysOf(program.get());
        }
        return keys;
    }
}
