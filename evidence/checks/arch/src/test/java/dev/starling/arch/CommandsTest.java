package dev.starling.arch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.tngtech.archunit.lang.ArchRule;
import java.nio.channels.FileChannel;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The command line parses options, connects the parts and prints. Protocols and storage are in the modules below it. */
@Tag("large")
final class CommandsTest {
    private static final Set<String> BUILDING_BLOCKS = Set.of(
            "dev.starling.core.Env",
            "dev.starling.internal.core.encoding.LengthPrefixed",
            "dev.starling.internal.core.encoding.ProtoReader",
            "dev.starling.internal.core.encoding.ProtoWriter",
            "dev.starling.internal.core.encoding.Varint",
            "dev.starling.peer.protocol.DatagramJob",
            "dev.starling.peer.protocol.Link",
            "dev.starling.peer.protocol.LinkHandler",
            "dev.starling.internal.host.link.TextLink",
            "dev.starling.webrtc.DataChannel",
            "java.nio.channels.FileLock");

    private static final Forbidden PROTOCOL_LOGIC = new Forbidden(
            "implement a protocol or a store",
            access -> access.getTargetOwner().isEquivalentTo(FileChannel.class)
                    && access.getName().equals("open"),
            type -> BUILDING_BLOCKS.contains(type.getName()));

    private static ArchRule rule(String root) {
        return Rules.avoid(EnumSet.of(Layer.COMMANDS), PROTOCOL_LOGIC, root);
    }

    @Test
    void commands_implement_no_state_machine_wire_format_link_or_store() {
        assertThat(BUILDING_BLOCKS).allMatch(name -> name.startsWith("java.") || House.MAIN.contain(name));
        rule(House.ROOT).check(House.MAIN);
    }

    @Test
    void a_command_that_encodes_a_message_is_found() {
        assertThatThrownBy(() -> rule(House.FIXTURE_ROOT).check(House.FIXTURE)).hasMessageContaining("EncodesMessage");
    }

    /** {@code TomlFile} refuses a whole file for one mistake, which suits only the code that rewrites the file. */
    @Test
    void only_the_editors_read_a_file_in_a_way_that_lets_one_mistake_stop_everything() {
        assertThat(House.MAIN.get("dev.starling.node.profile.TomlFile").getDirectDependenciesToSelf())
                .map(dependency -> dependency.getOriginClass().getName())
                .filteredOn(name -> !name.startsWith("dev.starling.node.profile."))
                .containsOnly(
                        "dev.starling.cli.identity.InitCommand",
                        "dev.starling.cli.identity.SeedSettings",
                        "dev.starling.cli.ConfigurationEditor",
                        "dev.starling.cli.identity.ConfigCommand",
                        "dev.starling.cli.identity.ConfigCommand$Editor",
                        "dev.starling.cli.identity.ContactsCommand$Remove",
                        "dev.starling.cli.identity.RenameContactCommand",
                        "dev.starling.cli.session.ProfileEdit",
                        "dev.starling.cli.tunnel.TunnelSaving");
    }
}
