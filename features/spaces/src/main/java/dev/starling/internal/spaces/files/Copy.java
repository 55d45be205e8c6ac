package dev.starling.internal.spaces.files;

import dev.starling.core.Bytes;
import dev.starling.internal.spaces.feeds.Pin;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * This device's copy of a file. Its name in the folder has all of this, so a listing of the folder is the only index.
 *
 * @param own whether this device has added the file
 * @param complete whether all chunks are durable
 */
public record Copy(Pin pin, boolean own, boolean complete) {
    private static final Pattern NAME = Pattern.compile("([0-9a-f]{64})-(0|[1-9][0-9]{0,12})(\\.own)?(\\.part)?");

    public String name() {
        return pin.id().hex() + "-" + pin.size() + (own ? ".own" : "") + (complete ? "" : ".part");
    }

    /** Returns empty for any other name. */
    public static Optional<Copy> parse(String name) {
        Matcher parts = NAME.matcher(name);
        if (!parts.matches()) {
            return Optional.empty();
        }
        Pin pin = new Pin(Bytes.fromHex(parts.group(1)), Long.parseLong(parts.group(2)));
        return Optional.of(new Copy(pin, parts.group(3) != null, parts.group(4) == null))
                .filter(copy -> Layout.isPossible(pin));
    }

    public Copy withComplete(boolean now) {
        return new Copy(pin, own, now);
    }
}
