package dev.starling.cli.tunnel;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.profile.Configuration;
import dev.starling.net.tunnel.TunnelAddress;
import dev.starling.node.host.ForwardDeclaration;
import dev.starling.node.host.InvalidExposure;
import dev.starling.node.profile.TunnelDeclaration;
import dev.starling.peer.PeerException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The tunnels of a configuration file that may have mistakes.
 *
 * @param invalidForwards the tunnels of invalid tables whose addresses are readable; they may continue, but do not start
 * @param mistakes a message for each mistake anywhere in the file
 */
public record TunnelTables(
        List<TunnelDeclaration> exposes,
        List<InvalidExposure> invalidExposes,
        List<ForwardDeclaration> forwards,
        List<ForwardDeclaration> invalidForwards,
        List<String> mistakes) {
    public static TunnelTables of(Configuration configuration) {
        Set<String> mistakes = new LinkedHashSet<>();
        configuration.content().mistakes().forEach(mistake -> mistakes.add(mistake.message()));
        List<TunnelDeclaration> exposes = new ArrayList<>();
        for (DeclaredTunnels.Table table : DeclaredTunnels.of(configuration, "expose")) {
            Optional.of(table)
                    .filter(one -> one.malformation().isEmpty())
                    .flatMap(one -> parse(() -> DeclaredTunnels.expose(one), mistakes::add))
                    .ifPresent(exposes::add);
        }
        List<InvalidExposure> invalidExposes = DeclaredTunnels.of(configuration, "expose").stream()
                .filter(table ->
                        exposes.stream().noneMatch(valid -> valid.name().equals(table.name())))
                .flatMap(table -> remainsOf(table).stream())
                .toList();
        List<ForwardDeclaration> forwards = new ArrayList<>();
        List<ForwardDeclaration> invalidForwards = new ArrayList<>();
        for (DeclaredTunnels.Table table : DeclaredTunnels.of(configuration, "forward")) {
            if (table.malformation().isEmpty()) {
                parse(() -> DeclaredTunnels.forward(table), mistakes::add).ifPresent(forwards::add);
            } else {
                ifValid(() -> DeclaredTunnels.forward(table)).forEach(invalidForwards::add);
            }
        }
        return new TunnelTables(exposes, invalidExposes, forwards, invalidForwards, List.copyOf(mistakes));
    }

    private static List<InvalidExposure> remainsOf(DeclaredTunnels.Table table) {
        List<TunnelAddress> targets = table.occurrences("target").stream()
                .flatMap(one -> ifValid(() -> one.address("target")))
                .toList();
        List<List<String>> lists = table.occurrences("allow").stream()
                .map(TunnelTables::validEntries)
                .toList();
        if (lists.size() > 1
                && targets.size() == lists.size()
                && Set.copyOf(targets).size() == lists.size()) {
            // The next table has lost its header, or is a copy that was not renamed. Each list belongs to its own
            // target.
            return IntStream.range(0, lists.size())
                    .mapToObj(i -> new InvalidExposure(
                            table.name(), List.of(targets.get(i)), lists.get(i), /* everyone= */ false))
                    .toList();
        }
        Optional<List<String>> named = lists.stream()
                .reduce((one, other) -> one.stream().filter(other::contains).toList());
        List<DeclaredTunnels.Table> flags = table.occurrences("public");
        // Any other key may have been meant as a restriction.
        boolean everyone =
                Set.of("target", "public").containsAll(table.settings().keySet())
                        && !flags.isEmpty()
                        && flags.stream().allMatch(one -> one.list("public").equals(List.of("true")));
        return List.of(new InvalidExposure(table.name(), targets, named.orElse(List.of()), everyone));
    }

    private static List<String> validEntries(DeclaredTunnels.Table table) {
        return table.list("allow").stream()
                .flatMap(entry -> DeclaredTunnels.wordsOf(entry).stream())
                .flatMap(entry -> ifValid(() -> DeclaredTunnels.allowEntry(entry)))
                .toList();
    }

    /** Parses a value of a table whose first mistake has been reported. */
    private static <T> Stream<T> ifValid(Supplier<T> parser) {
        return parse(parser, _ -> {}).stream();
    }

    private static <T> Optional<T> parse(Supplier<T> parser, Consumer<String> mistakes) {
        try {
            return Optional.of(parser.get());
        } catch (CommandFailed | PeerException | IllegalArgumentException e) {
            mistakes.accept(String.valueOf(e.getMessage()));
            return Optional.empty();
        }
    }
}
