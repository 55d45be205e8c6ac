package dev.starling.node.profile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.internal.host.platform.Platform;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** A profile is in the platform's usual folders. */
@NullMarked
class UserFoldersTest {
    private static final Path ROOT = Path.of("/").toAbsolutePath();
    private static final String HOME = ROOT.resolve("ann").toString();

    private static UserFolders folders(String config, String data) {
        return new UserFolders(ROOT.resolve(config), ROOT.resolve(data));
    }

    @Test
    void each_platform_has_its_own_folders() {
        assertThat(UserFolders.of(Map.of("HOME", HOME), Platform.named("Linux")))
                .contains(folders("ann/.config/starling", "ann/.local/share/starling"));
        String support = "ann/Library/Application Support/Starling";
        assertThat(UserFolders.of(Map.of("HOME", HOME), Platform.named("Mac OS X")))
                .contains(folders(support, support));
        assertThat(UserFolders.of(
                        Map.of("APPDATA", HOME + "/Roaming", "LOCALAPPDATA", HOME + "/Local"),
                        Platform.named("Windows 11")))
                .contains(folders("ann/Roaming/Starling", "ann/Local/Starling"));
    }

    @Test
    void xdg_variables_count_unless_they_are_relative() {
        assertThat(UserFolders.of(
                        Map.of("HOME", HOME, "XDG_CONFIG_HOME", HOME + "/etc", "XDG_DATA_HOME", "data"),
                        Platform.named("Linux")))
                .contains(folders("ann/etc/starling", "ann/.local/share/starling"));
    }

    @Test
    void there_is_no_profile_without_a_home_folder() {
        assertThat(UserFolders.of(Map.of(), Platform.named("Linux"))).isEmpty();
    }
}
