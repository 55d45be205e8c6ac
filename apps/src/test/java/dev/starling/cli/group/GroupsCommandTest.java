package dev.starling.cli.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.cli.Cli;
import dev.starling.node.profile.NameFolder;
import dev.starling.node.profile.UserFolders;
import java.nio.file.Path;
import java.util.List;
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

    @Test
    void two_groups_of_one_name_are_listed_and_deleted_by_their_ids() {
        birds(home).secretOr(OLD);
        birds(home).remember(NEW);
        List<String> ids = idsOf(call("groups"));
        assertThat(ids).hasSize(2).doesNotHaveDuplicates();
        assertThatThrownBy(() -> birds(home).secretOr(NEW)).hasMessageContainingAll(ids.get(0), ids.get(1), "--id");

        assertThat(call("groups", "--delete", "birds", "--id", "0").exitCode()).isOne();
        assertThat(call("groups", "--delete", "birds", "--id", ids.getFirst()).exitCode())
                .isZero();
        assertThat(birds(home).secretOr(OLD)).isEqualTo(NEW);
    }

    @Test
    void the_error_for_two_rooms_of_one_name_has_the_ids_of_their_list() {
        NameFolder room = new NameFolder(new UserFolders(home, home), NameFolder.Kind.ROOM, "kitchen");
        room.secretOr(OLD);
        room.remember(NEW);
        List<String> ids = idsOf(call("rooms"));
        assertThatThrownBy(() -> room.secretOr(NEW)).hasMessageContainingAll(ids.get(0), ids.get(1));
    }

    private static List<String> idsOf(Cli.Result listed) {
        return listed.lines().stream().map(line -> line.split(" +", -1)[1]).toList();
    }
}
