package dev.starling.cli.tunnel;

import dev.starling.cli.profile.Configuration;
import dev.starling.cli.session.ProfileSession;
import dev.starling.node.host.InvalidExposure;
import dev.starling.node.host.OptionalParts;
import dev.starling.node.profile.FileChanges;
import dev.starling.node.profile.ProfileFiles;
import dev.starling.node.profile.TomlContent;
import dev.starling.node.profile.TunnelDeclaration;
import dev.starling.peer.Subscription;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Withdraws access from the tables that {@code expose} runs when the file no longer grants it. Another process may run the services, so
 * a narrowed one is started again, which resets all its connections. This class is not thread-safe.
 */
final class TableWatch {
    static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final Path file;
    private final FileChanges changes;
    private final ProfileSession session;
    private final Function<TunnelDeclaration, Subscription> offer;
    private final Map<TunnelDeclaration, Subscription> running;
    private final List<TunnelDeclaration> wanted;
    private List<String> reported = List.of();

    TableWatch(
            Path file,
            ProfileSession session,
            Map<TunnelDeclaration, Subscription> started,
            Function<TunnelDeclaration, Subscription> offer) {
        this.file = file;
        this.session = session;
        this.offer = offer;
        changes = new FileChanges(Optional.of(file));
        running = new HashMap<>(started);
        wanted = new ArrayList<>(started.keySet());
    }

    void poll() {
        List<String> failures = new ArrayList<>();
        // A narrowed service starts one poll later, when its host has released the name.
        wanted.forEach(tunnel -> OptionalParts.attempt(() -> running.computeIfAbsent(tunnel, offer), failures::add));
        if (changes.poll()) {
            OptionalParts.attempt(this::narrow, failures::add);
        }
        failures.stream()
                .filter(one -> !reported.contains(one))
                .forEach(one -> session.log().note("cannot apply a change of the tables yet: " + one));
        reported = failures;
    }

    private void narrow() {
        TomlContent content = ProfileFiles.mayExist(file) ? TomlContent.read(file) : TomlContent.NONE;
        TunnelTables tables = TunnelTables.of(new Configuration(Optional.of(file), content, Map.of(), List.of()));
        for (TunnelDeclaration before : List.copyOf(wanted)) {
            Optional<TunnelDeclaration> after = remainder(before, tables);
            if (after.filter(one ->
                            one.everyone() == before.everyone() && one.allowed().containsAll(before.allowed()))
                    .isEmpty()) {
                wanted.remove(before);
                Optional.ofNullable(running.remove(before)).ifPresent(Subscription::close);
                after.ifPresent(wanted::add);
                session.log()
                        .note("[expose." + before.name()
                                + "] has changed, so its connections have ended, and it now admits "
                                + after.map(one -> "only " + String.join(", ", one.allowed()))
                                        .orElse("no peer") + "; to admit others, restart this command");
            }
        }
        changes.applied();
    }

    private Optional<TunnelDeclaration> remainder(TunnelDeclaration before, TunnelTables tables) {
        for (TunnelDeclaration now : tables.exposes()) {
            if (now.name().equals(before.name()) && now.target().equals(before.target())) {
                return now.everyone() || (!before.everyone() && now.allowed().containsAll(before.allowed()))
                        ? Optional.of(before)
                        : new InvalidExposure(now.name(), List.of(), now.allowed(), /* everyone= */ false)
                                .narrow(before, session.contacts());
            }
        }
        return tables.invalidExposes().stream()
                .filter(table -> table.name().equals(before.name()))
                .flatMap(table -> table.narrow(before, session.contacts()).stream())
                .findFirst();
    }
}
