package dev.starling.cli.space;

import dev.starling.internal.core.text.SizeText;
import dev.starling.node.spaces.HeldSpaces;
import dev.starling.node.spaces.SpaceLookup;
import dev.starling.spaces.Member;
import dev.starling.spaces.Role;
import dev.starling.spaces.Space;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The summary of a space in {@code space list} and {@code status}.
 *
 * @param role that of this device, or {@code removed}
 * @param connected the number of connected devices
 * @param bytes what this device stores, with the files
 */
public record SpaceFields(String id, String name, String role, int connected, long bytes) {
    static SpaceFields of(Space space) {
        return new SpaceFields(
                space.id(),
                space.name(),
                space.self().map(Member::role).map(SpaceFields::text).orElse("removed"),
                space.connected().size(),
                space.historyBytes() + space.blobs().storedBytes());
    }

    /** Returns empty if the spaces are not loaded. */
    public static Optional<List<SpaceFields>> of(HeldSpaces held) {
        return held.loaded().map(all -> all.stream().map(SpaceFields::of).toList());
    }

    static String text(Role role) {
        return role.name().toLowerCase(Locale.ROOT);
    }

    String text() {
        return text(id, name, role, connected, bytes);
    }

    public static String text(String id, String name, String role, int connected, long bytes) {
        return SpaceLookup.shortId(id) + "  " + (name.isEmpty() ? "" : name + ": ") + role + ", "
                + SizeText.of((double) bytes) + ", " + connected + " connected";
    }
}
