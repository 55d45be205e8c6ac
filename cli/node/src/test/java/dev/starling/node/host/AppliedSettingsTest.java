package dev.starling.node.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.starling.net.tunnel.TunnelAddress;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.TunnelDeclaration;
import dev.starling.node.profile.UserFolders;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AppliedSettingsTest {
    private static final TunnelDeclaration WEB =
            new TunnelDeclaration("web", TunnelAddress.parse("80"), List.of(), /* everyone= */ true);

    private final Optional<UserFolders> profile;
    private final Path file;
    private final AppliedSettings applied;

    AppliedSettingsTest(@TempDir Path home) {
        profile = Optional.of(new UserFolders(home, home));
        file = home.resolve("up.applied");
        applied = new AppliedSettings(profile);
    }

    private void apply(TunnelDeclaration... valid) {
        applied.grant(List.of(valid), List.of(), Contacts.NONE);
        applied.save(List.of());
    }

    /** Returns the services of a new run in which the table of {@link #WEB} has a mistake, but is clearly public. */
    private List<TunnelDeclaration> servicesAfterRestart() {
        InvalidExposure table = new InvalidExposure("web", List.of(WEB.target()), List.of(), /* everyone= */ true);
        return new AppliedSettings(profile).grant(List.of(), List.of(table), Contacts.NONE);
    }

    @Test
    void an_invalid_table_stays_public_only_if_it_was_public_last() {
        apply(WEB);
        assertThat(servicesAfterRestart()).containsExactly(WEB);
        apply();
        assertThat(servicesAfterRestart()).isEmpty();
        apply(WEB);
        assertThat(servicesAfterRestart()).containsExactly(WEB);
    }

    @Test
    void unchanged_settings_are_not_written_again() throws IOException {
        apply(WEB);
        Files.setLastModifiedTime(file, FileTime.fromMillis(0));
        apply(WEB);
        assertThat(Files.getLastModifiedTime(file).toMillis()).isZero();
    }

    @Test
    void a_failed_write_is_reported_and_is_repeated_with_the_next_save() throws IOException {
        Path obstacle = Files.createDirectories(file.resolve("obstacle"));
        assertThatExceptionOfType(PeerException.class)
                .isThrownBy(() -> apply(WEB))
                .withMessageContaining("cannot write " + file);
        Files.delete(obstacle);
        Files.delete(file);
        apply(WEB);
        assertThat(servicesAfterRestart()).containsExactly(WEB);
    }
}
