package dev.starling.node.spaces;

import dev.starling.encoding.PeerId;
import dev.starling.spaces.Invitation;
import dev.starling.spaces.Member;
import dev.starling.spaces.Space;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Finds what a user has named by its name or by the beginning of its id. Each method throws {@link IllegalArgumentException} unless one fits. */
public final class SpaceLookup {
    private static final int PREFIX_CHARS_MIN = 4;
    private static final int SHORT_ID_CHARS = 8;

    /** The peer ids of all devices begin with this. */
    private static final String DEVICE_PREFIX = "12D3KooW";

    private SpaceLookup() {}

    public static Space space(List<Space> spaces, String text) {
        return one("space", spaces, text, Space::name, Space::id);
    }

    public static Member member(Space space, String text) {
        return one("member", space.members(), text, Member::name, Member::id);
    }

    public static Invitation.Open invitation(Space space, String text) {
        return one("open invitation", space.invitations(), text, Invitation.Open::name, Invitation.Open::id);
    }

    /** Returns whether a text names a device. An administrator's choice of a member's name cannot change that. */
    public static boolean isDevice(String text) {
        return text.startsWith(DEVICE_PREFIX) && text.length() >= DEVICE_PREFIX.length() + PREFIX_CHARS_MIN;
    }

    public static PeerId device(Space space, String text) {
        List<PeerId> devices = space.members().stream()
                .flatMap(member -> member.devices().stream())
                .distinct()
                .toList();
        return one("device", devices, text, _ -> "", PeerId::toString);
    }

    public static String shortId(String id) {
        return isDevice(id) ? id : id.substring(0, SHORT_ID_CHARS);
    }

    private static <T> T one(String noun, List<T> all, String text, Function<T, String> name, Function<T, String> id) {
        List<T> found = all.stream()
                .filter(each -> (!text.isEmpty() && name.apply(each).equalsIgnoreCase(text))
                        || (text.length() >= PREFIX_CHARS_MIN && id.apply(each).startsWith(text)))
                .toList();
        if (found.size() == 1) {
            return found.getFirst();
        }
        String choices = (found.isEmpty() ? all : found)
                .stream()
                        .map(each -> (shortId(id.apply(each)) + " " + name.apply(each)).strip())
                        .collect(Collectors.joining(", "));
        throw new IllegalArgumentException(
                found.isEmpty()
                        ? "there is no " + noun + " \"" + text + "\""
                                + (all.isEmpty() ? "" : "; choose from " + choices)
                        : "\"" + text + "\" fits more than one " + noun + "; give an id from " + choices);
    }
}
