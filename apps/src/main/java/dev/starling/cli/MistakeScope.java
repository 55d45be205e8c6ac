package dev.starling.cli;

import dev.starling.cli.frame.Commands;
import dev.starling.cli.frame.Suggestions;
import dev.starling.cli.profile.SharedKey;
import dev.starling.cli.tunnel.DeclaredTunnels;
import dev.starling.node.profile.Mistake;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Decides which mistakes in the configuration file concern one command. A resemblance to a known name can stop a command, but never lets one run open. */
final class MistakeScope {
    private final List<String> command;
    private final Predicate<String> overridden;
    private final List<String> unsetRestrictions;

    /**
     * Creates the scope of one run.
     *
     * @param overridden whether a flag or a variable replaces the file's value for a key
     * @param unsetRestrictions the keys without which the command admits every peer, and that have no value
     */
    MistakeScope(List<String> command, Predicate<String> overridden, List<String> unsetRestrictions) {
        this.command = command;
        this.overridden = overridden;
        this.unsetRestrictions = unsetRestrictions;
    }

    boolean includes(Mistake mistake) {
        return switch (mistake.kind()) {
            case REDUNDANT -> false;
            case INVALID -> isUsed(mistake) || mayLeaveOpen(mistake);
            case UNREADABLE ->
                !unsetRestrictions.isEmpty()
                        || Arrays.stream(SharedKey.values()).anyMatch(this::uses);
        };
    }

    private boolean uses(SharedKey key) {
        return CommandTable.profileUse(command.getFirst()).includes(key) && !overridden.test(key.key());
    }

    private boolean isUsed(Mistake mistake) {
        List<String> table = mistake.table();
        if (table.isEmpty()) {
            return sharedKeysLike(mistake.key()).anyMatch(this::uses);
        }
        return DeclaredTunnels.keysOf(table.subList(0, Math.min(2, table.size())))
                        .isEmpty()
                && commandsLike(table.getFirst()).contains(command.getFirst())
                && (table.size() == 1 || command.size() == 1 || resembles(table.get(1), command.get(1)))
                && !overridden.test(mistake.key());
    }

    /** A restriction is lost if its header is damaged, or if it is appended below another table. */
    private boolean mayLeaveOpen(Mistake mistake) {
        return !unsetRestrictions.isEmpty()
                && (isUnknown(mistake)
                        || mistake.key().equals(command.getFirst())
                        || !Suggestions.near(mistake.key(), unsetRestrictions).isEmpty());
    }

    /** Returns whether a mistake outside this scope may still have been meant for the command, which deserves a warning. */
    boolean mayInclude(Mistake mistake) {
        return mistake.kind() != Mistake.Kind.REDUNDANT
                && (isUnplaced(mistake)
                        || SharedKey.named(mistake.key()).filter(this::uses).isPresent());
    }

    private static boolean isUnknown(Mistake mistake) {
        return mistake.table().isEmpty()
                ? SharedKey.named(mistake.key()).isEmpty()
                : CommandTable.COMMANDS.find(mistake.table().getFirst()) == null;
    }

    private static boolean isUnplaced(Mistake mistake) {
        return mistake.table().isEmpty()
                ? sharedKeysLike(mistake.key()).findAny().isEmpty()
                : commandsLike(mistake.table().getFirst()).isEmpty();
    }

    private static Stream<SharedKey> sharedKeysLike(String name) {
        return Arrays.stream(SharedKey.values()).filter(key -> resembles(name, key.key()));
    }

    private static List<String> commandsLike(String name) {
        Commands.Entry exact = CommandTable.COMMANDS.find(name);
        return exact == null ? Suggestions.near(name, CommandTable.COMMANDS.names()) : List.of(exact.name());
    }

    private static boolean resembles(String typed, String name) {
        return !Suggestions.near(typed, List.of(name)).isEmpty();
    }
}
