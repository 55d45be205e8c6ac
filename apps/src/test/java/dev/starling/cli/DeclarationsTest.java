package dev.starling.cli;

import static dev.starling.cli.profile.OptionTrait.GRANTS_ACCESS;
import static dev.starling.cli.profile.OptionTrait.RELOADABLE;
import static dev.starling.cli.profile.OptionTrait.RESTRICTS_ACCESS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.frame.RealEnvironment;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.profile.ProfileUse;
import dev.starling.cli.profile.SharedKey;
import dev.starling.node.profile.Setting;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** Finds the omissions in the declaration of a command or an option that the compiler cannot see. */
class DeclarationsTest {
    private static final CommandLine PROGRAM = CommandModel.tree(new Shell(
            InputStream.nullInputStream(),
            OutputStream.nullOutputStream(),
            OutputStream.nullOutputStream(),
            Map.of(),
            false,
            false,
            new RealEnvironment()));

    private static Stream<OptionSpec> options(CommandLine command) {
        return Stream.concat(
                command.getCommandSpec().options().stream(),
                command.getSubcommands().values().stream().flatMap(DeclarationsTest::options));
    }

    @Test
    void every_allow_list_and_secret_declares_its_effect_on_access() {
        assertThat(options(PROGRAM)
                        .filter(option -> option.longestName().matches(".*-(allow|user|secret|password)(-file)?")
                                && !option.longestName().contains("-per-"))
                        .filter(option -> !RESTRICTS_ACCESS.isDeclaredBy(option) && !GRANTS_ACCESS.isDeclaredBy(option))
                        .map(OptionSpec::longestName))
                .as("only up handles a lost list itself, by closing its inbox")
                .containsOnly("--inbox-allow");
    }

    @Test
    void a_seed_reloads_its_policies_but_not_its_listeners() {
        assertThat(options(PROGRAM).filter(RELOADABLE::isDeclaredBy).map(OptionSpec::longestName))
                .contains("--relay-allow", "--turn-total-rate", "--relay-rate", "--log-level", "--log-format")
                .doesNotContain("--listen", "--relay-max-connections");
    }

    @Test
    void renaming_a_contact_reaches_every_option_that_takes_one() {
        assertThat(options(PROGRAM)
                        .filter(option -> option.paramLabel().contains("CONTACT")
                                || (option.longestName().endsWith("-allow")
                                        && !option.paramLabel().equals("NETWORK")))
                        .map(option -> new Setting(
                                List.of(option.longestName().substring("--".length())),
                                List.of("laptop"),
                                Setting.Source.FILE,
                                "a test")))
                .isNotEmpty()
                .allSatisfy(setting -> assertThat(setting.valuesAfterRenaming("laptop", "travel"))
                        .containsExactly("travel"));
    }

    @Test
    void a_command_with_bootstrap_peers_uses_those_of_the_profile() {
        assertThat(PROGRAM.getSubcommands().values().stream()
                        .filter(command -> options(command)
                                .anyMatch(option -> option.longestName().equals("--bootstrap")))
                        .map(CommandLine::getCommandName)
                        .filter(name -> !CommandTable.profileUse(name).includes(SharedKey.BOOTSTRAP)))
                .as("a seed has bootstrap peers of its own, and config only previews a value")
                .containsOnly("seed", "config");
    }

    @Test
    void up_uses_the_keys_whose_variables_its_service_inherits() {
        assertThat(CommandTable.profileUse("up")).isEqualTo(ProfileUse.HOST);
    }

    @Test
    void the_launcher_chooses_a_jvm_profile_for_every_command() throws IOException {
        String profiles = Files.readString(Path.of("../launcher/profiles.sh"));
        assertThat(CommandTable.COMMANDS.names()).allMatch(name -> profiles.contains("'" + name + " '*"));
    }
}
