package dev.starling.cli.up;

import dev.starling.cli.profile.Configuration;
import dev.starling.node.host.ForwardDeclaration;
import dev.starling.node.profile.Setting;
import dev.starling.node.profile.TunnelDeclaration;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What {@code starling up} has read from the configuration. */
record UpSettings(
        List<TunnelDeclaration> exposes,
        List<ForwardDeclaration> forwards,
        Optional<Duration> resumeTimeout,
        Configuration configuration) {
    /** Returns the options whose values differ from those at the start, and that a running host cannot change. */
    List<String> needRestart(UpSettings initial) {
        return Stream.of(this, initial)
                .flatMap(one -> one.configuration.applied().keySet().stream())
                .distinct()
                .filter(option ->
                        !option.equals("--resume-timeout") && !valuesOf(option).equals(initial.valuesOf(option)))
                .map(option -> option.replaceFirst("^--", ""))
                .sorted()
                .toList();
    }

    private Optional<List<String>> valuesOf(String option) {
        return Optional.ofNullable(configuration.applied().get(option)).map(Setting::values);
    }
}
