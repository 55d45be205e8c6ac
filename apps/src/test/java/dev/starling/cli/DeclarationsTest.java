package dev.starling.cli;

import static dev.starling.cli.profile.OptionTrait.GRANTS_ACCESS;
import static dev.starling.cli.profile.OptionTrait.NAMES_CONTACTS;
import static dev.starling.cli.profile.OptionTrait.RELOADABLE;
import static dev.starling.cli.profile.OptionTrait.RESTRICTS_ACCESS;
import static dev.starling.cli.profile.OptionTrait.RESTRICTS_INBOX;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.frame.CommandEnvironment;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.profile.OptionTraits;
import dev.starling.cli.profile.ProfileUse;
import dev.starling.cli.profile.SharedKey;
import dev.starling.cli.transfer.InboxOptions;
import dev.starling.node.profile.Setting;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Finds the omissions in the declaration of a command or an option that the compiler cannot see. */
class DeclarationsTest {
    /** The options of 0.1.0-M6, which declare only the traits that they have. */
    private static final Path RELEASED_OPTIONS = Path.of("../evidence/compat/releases/a8a3ed02b/options.txt");

    private static final CommandLine PROGRAM = CommandModel.tree(new Shell(
            InputStream.nullInputStream(),
            OutputStream.nullOutputStream(),
            OutputStream.nullOutputStream(),
            Map.of(),
            false,
            false,
            new CommandEnvironment()));

    private static Stream<OptionSpec> options(CommandLine command) {
        return commands(command).flatMap(one -> one.options().stream());
    }

    private static Stream<CommandSpec> commands(CommandLine command) {
        return Stream.concat(
                Stream.of(command.getCommandSpec()),
                command.getSubcommands().values().stream().flatMap(DeclarationsTest::commands));
    }

    @Test
    void every_allow_list_and_secret_declares_its_effect_on_access() {
        assertThat(options(PROGRAM)
                        .filter(option -> option.longestName().matches(".*-(allow|user|secret|password)(-file)?")
                                && !option.longestName().contains("-per-"))
                        .filter(option -> !RESTRICTS_ACCESS.isDeclaredBy(option)
                                && !GRANTS_ACCESS.isDeclaredBy(option)
                                && !RESTRICTS_INBOX.isDeclaredBy(option))
                        .map(OptionSpec::longestName))
                .isEmpty();
    }

    @Test
    void a_seed_reloads_its_policies_but_not_its_listeners() {
        assertThat(options(PROGRAM).filter(RELOADABLE::isDeclaredBy).map(OptionSpec::longestName))
                .contains("--relay-allow", "--turn-total-rate", "--relay-rate", "--log-level", "--log-format")
                .doesNotContain("--listen", "--relay-max-connections");
    }

    @Test
    void a_new_option_declares_its_traits_even_if_it_has_none() throws IOException {
        Set<String> released = Files.readAllLines(RELEASED_OPTIONS).stream()
                .map(line -> line.replaceFirst(":.*", ""))
                .collect(Collectors.toSet());
        Set<Field> undeclared = new HashSet<>();
        Set<Field> exempt = new HashSet<>();
        commands(PROGRAM).forEach(command -> {
            for (OptionSpec option : command.options()) {
                // The parameters of simulations have no fields, and no trait applies to them.
                if (!(option.userObject() instanceof Field field)) {
                    continue;
                }
                if (released.contains(command.qualifiedName() + " " + option.longestName())) {
                    exempt.add(field);
                } else if (!field.isAnnotationPresent(OptionTraits.class)) {
                    undeclared.add(field);
                }
            }
        });
        undeclared.removeAll(exempt);
        assertThat(undeclared)
                .as("options that need @OptionTraits, with {} if no OptionTrait applies")
                .isEmpty();
    }

    @Test
    void renaming_a_contact_reaches_every_option_that_takes_one() {
        assertThat(options(PROGRAM)
                        .filter(option -> option.paramLabel().contains("CONTACT")
                                || (option.longestName().endsWith("-allow")
                                        && !option.paramLabel().equals("NETWORK"))))
                .isNotEmpty()
                .allMatch(NAMES_CONTACTS::isDeclaredBy);
        assertThat(NAMES_CONTACTS.keysOf(PROGRAM.getCommandSpec()))
                .contains("allow", "inbox-allow", "relay-allow", "peer", "bootstrap", "to", "from", "with")
                .doesNotContain("name", "target");
    }

    @Test
    void the_inbox_needs_its_limit_and_its_allow_list() {
        assertThat(InboxOptions.restrictingKeys()).contains("inbox-limit", "inbox-allow");
    }

    @ParameterizedTest
    @CsvSource({
        "ping, /dnsaddr/bootstrap.libp2p.io /ip4/192.0.2.7/tcp/9001",
        "ipfs, /dnsaddr/bootstrap.libp2p.io /ip4/192.0.2.7/tcp/9001",
        "compute, /ip4/192.0.2.7/tcp/9001",
        "volunteer, /ip4/192.0.2.7/tcp/9001",
        "netcheck, /ip4/192.0.2.7/tcp/9001",
        "send, /ip4/192.0.2.7/tcp/9001",
        "get, /ip4/192.0.2.7/tcp/9001",
        "publish, 192.0.2.7:9001",
        "subscribe, 192.0.2.7:9001"
    })
    void a_command_that_needs_a_seed_does_not_join_the_public_network(String command, String usable) {
        Setting configured = new Setting(
                List.of("bootstrap"),
                List.of("/dnsaddr/bootstrap.libp2p.io", "/ip4/192.0.2.7/tcp/9001"),
                Setting.Source.FILE,
                "a test");
        assertThat(CommandTable.profileUse(command)
                        .usable(SharedKey.BOOTSTRAP, configured)
                        .values())
                .containsExactly(usable.split(" ", -1));
    }

    @Test
    void every_command_takes_libp2p_bootstrap_peers_from_one_declaration() {
        assertThat(options(PROGRAM)
                        .filter(option -> option.longestName().equals("--bootstrap"))
                        .map(option -> ((Field) option.userObject())
                                .getDeclaringClass()
                                .getSimpleName()))
                .containsOnly("BootstrapOption", "SrpNetworkOptions");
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
