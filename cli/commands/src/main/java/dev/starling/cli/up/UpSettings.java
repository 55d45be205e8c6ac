package dev.starling.cli.up;

import dev.starling.cli.frame.Suggestions;
import dev.starling.cli.profile.Configuration;
import dev.starling.cli.session.DrainOptions;
import dev.starling.cli.space.KeeperOptions;
import dev.starling.cli.transfer.InboxOptions;
import dev.starling.cli.tunnel.TunnelTables;
import dev.starling.node.network.NetworkSettings;
import dev.starling.node.profile.Mistake;
import dev.starling.node.profile.Setting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What {@code starling up} has read from the configuration. */
record UpSettings(
        TunnelTables tables,
        InboxOptions inbox,
        KeeperOptions keeper,
        Host host,
        DrainOptions drain,
        Optional<Duration> resumeTimeout,
        Configuration configuration) {
    /** @param timeout the time limit for reaching a contact */
    record Host(NetworkSettings network, boolean relay, Duration timeout, Optional<Path> trust) {}

    /** Returns whether the file may have lost an option, whose default could make the host unreachable or open further interfaces. */
    boolean isDoubtful() {
        return configuration.blank()
                || configuration.file().isEmpty()
                || !configuration.skipped().isEmpty();
    }

    /** Returns whether a mistake may have removed the inbox's limit or its allow-list, without which it must not run. */
    boolean hasInboxMistake() {
        return configuration.content().mistakes().stream()
                .filter(mistake -> mistake.kind() != Mistake.Kind.REDUNDANT)
                .filter(mistake -> configuration.skipped().contains(mistake)
                        || !mistake.table().equals(List.of("up")))
                .anyMatch(mistake -> !Suggestions.near(mistake.key(), InboxOptions.restrictingKeys())
                        .isEmpty());
    }

    /** Returns whether a mistake may have removed the keeper's quota, without which it must take no new space. */
    boolean hasKeeperMistake() {
        return configuration.skipped().stream()
                .anyMatch(mistake ->
                        !Suggestions.near(mistake.key(), List.of("keep-limit")).isEmpty());
    }

    /** Returns the options that would give the host another identity than it has. */
    List<String> needRestart(UpSettings initial) {
        return Stream.of("--key", "--state")
                .filter(option -> !valuesOf(option).equals(initial.valuesOf(option)))
                .map(option -> option.replaceFirst("^--", ""))
                .filter(key -> configuration.skipped().stream()
                        .noneMatch(mistake -> mistake.key().equals(key)))
                .sorted()
                .toList();
    }

    private Optional<List<String>> valuesOf(String option) {
        return Optional.ofNullable(configuration.applied().get(option)).map(Setting::values);
    }
}
