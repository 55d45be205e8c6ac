package dev.starling.cli.up;

import dev.starling.cli.frame.Suggestions;
import dev.starling.cli.profile.Configuration;
import dev.starling.cli.transfer.InboxOptions;
import dev.starling.cli.tunnel.TunnelTables;
import dev.starling.encoding.Multiaddr;
import dev.starling.node.profile.Mistake;
import dev.starling.node.profile.Setting;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** What {@code starling up} has read from the configuration. */
record UpSettings(
        TunnelTables tables,
        InboxOptions inbox,
        List<Multiaddr> bootstrap,
        Optional<Duration> resumeTimeout,
        Configuration configuration) {
    private static final Set<String> RELOADABLE = Set.of("--resume-timeout", "--inbox", "--inbox-limit");

    /** Returns whether a mistake may have removed the inbox's limit, without which it must not run. */
    boolean hasInboxMistake() {
        return configuration.content().mistakes().stream()
                .filter(mistake -> mistake.kind() != Mistake.Kind.REDUNDANT)
                .filter(mistake -> configuration.skipped().contains(mistake)
                        || !mistake.table().equals(List.of("up")))
                .anyMatch(mistake ->
                        !Suggestions.near(mistake.key(), List.of("inbox-limit")).isEmpty());
    }

    /** Returns the options whose values differ from those at the start, and that a running host cannot change. */
    List<String> needRestart(UpSettings initial) {
        return Stream.of(this, initial)
                .flatMap(one -> one.configuration.applied().keySet().stream())
                .distinct()
                .filter(option ->
                        !RELOADABLE.contains(option) && !valuesOf(option).equals(initial.valuesOf(option)))
                .filter(option -> !option.equals("--bootstrap") || !bootstrap.equals(initial.bootstrap))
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
