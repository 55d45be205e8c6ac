package dev.starling.transfer;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The connection hints of one side: where it can be reached for the file data.
 *
 * @param direct the addresses on which it listens
 * @param relays the transit relays that it uses
 */
record Hints(List<TransitAddress> direct, List<TransitAddress> relays) {
    private static final int ADDRESSES_MAX = 20;
    private static final int HOST_CHARS_MAX = 253;

    Hints {
        direct = List.copyOf(direct);
        relays = List.copyOf(relays);
    }

    /** Returns the transit message that contains these hints. */
    Map<String, @Nullable Object> message() {
        List<Object> hints = new ArrayList<>(direct.stream().map(Hints::toJson).toList());
        relays.forEach(relay -> hints.add(Map.of("type", "relay-v1", "hints", List.of(toJson(relay)))));
        Map<String, @Nullable Object> transit = new LinkedHashMap<>();
        transit.put("abilities-v1", List.of(Map.of("type", "direct-tcp-v1"), Map.of("type", "relay-v1")));
        transit.put("hints-v1", hints);
        return Map.of("transit", transit);
    }

    /**
     * Parses a transit message. The result is empty for another message. Unknown kinds of hints, and those beyond the
     * limit, are ignored.
     */
    static Optional<Hints> of(Map<?, ?> message) {
        if (!(message.get("transit") instanceof Map<?, ?> transit)) {
            return Optional.empty();
        }
        List<TransitAddress> direct = new ArrayList<>();
        List<TransitAddress> relays = new ArrayList<>();
        for (Object hint : transit.get("hints-v1") instanceof List<?> all ? all : List.of()) {
            parseAddress(hint).ifPresent(direct::add);
            if (hint instanceof Map<?, ?> relay
                    && "relay-v1".equals(relay.get("type"))
                    && relay.get("hints") instanceof List<?> addresses) {
                addresses.forEach(address -> parseAddress(address).ifPresent(relays::add));
            }
        }
        return Optional.of(new Hints(
                direct.stream().distinct().limit(ADDRESSES_MAX).toList(),
                relays.stream().distinct().limit(ADDRESSES_MAX).toList()));
    }

    private static Map<String, @Nullable Object> toJson(TransitAddress address) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("type", "direct-tcp-v1");
        json.put("priority", 0.0);
        json.put("hostname", address.host());
        json.put("port", (long) address.port());
        return json;
    }

    private static Optional<TransitAddress> parseAddress(@Nullable Object json) {
        return json instanceof Map<?, ?> hint
                        && "direct-tcp-v1".equals(hint.get("type"))
                        && hint.get("hostname") instanceof String host
                        && !host.isEmpty()
                        && host.length() <= HOST_CHARS_MAX
                        && hint.get("port") instanceof Long port
                        && port > 0
                        && port < 65_536
                ? Optional.of(new TransitAddress(host, port.intValue()))
                : Optional.empty();
    }
}
