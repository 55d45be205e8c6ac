package dev.starling.cli.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import dev.starling.node.profile.NameFolder;
import dev.starling.node.profile.UserFolders;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GroupsCommandTest {
    private static final String OLD = "a".repeat(26);
    private static final String NEW = "b".repeat(26);

    @TempDir
    private Path home;

    @TempDir
    private Path state;

    private Cli.Result call(String... arguments) {
        return new Cli().variable("STARLING_HOME", home.toString()).call(arguments);
    }

    private static NameFolder birds(Path folder) {
        return new NameFolder(new UserFolders(folder, folder), NameFolder.Kind.GROUP, "birds");
    }

    @Test
    void the_next_use_of_a_deleted_name_gets_a_new_secret() {
        birds(home).secretOr(OLD);
        assertThat(call("groups").out()).startsWith("birds ").doesNotContain(OLD);

        assertThat(call("groups", "--delete", "birds").exitCode()).isZero();
        assertThat(call("groups", "--delete", "birds").exitCode()).isOne();
        assertThat(birds(home).secretOr(NEW)).isEqualTo(NEW);
    }

    @Test
    void a_state_folder_does_not_get_its_deleted_secret_back_from_the_profile() {
        birds(home).secretOr(OLD);
        birds(state).secretOr(OLD);

        assertThat(call("groups", "--delete", "birds", "--state", state.toString())
                        .exitCode())
                .isZero();
        assertThat(birds(home).hasHadSecret()).isFalse();
        assertThat(birds(state).hasHadSecret()).isFalse();
    }

    @Test
    void another_group_of_the_same_name_is_not_deleted() {
        birds(home).secretOr(NEW);
        birds(state).secretOr(OLD);
        call("groups", "--delete", "birds", "--state", state.toString());
        assertThat(birds(home).secretOr(OLD)).isEqualTo(NEW);

        birds(home).remember(OLD);
        assertThat(call("groups", "--delete", "birds").err()).contains("2 groups of this name");
        assertThat(birds(home).secretFiles()).hasSize(2);
    }
}
