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
public record Hints(List<Place> direct, List<Place> relays) {
    private static final int PLACES_MAX = 20;
    private static final int HOST_CHARS_MAX = 253;

    /** A TCP endpoint. The host is an IP address or a name. */
    public record Place(String host, int port) {
        private Map<String, @Nullable Object> toJson() {
            Map<String, @Nullable Object> json = new LinkedHashMap<>();
            json.put("type", "direct-tcp-v1");
            json.put("priority", 0.0);
            json.put("hostname", host);
            json.put("port", (long) port);
            return json;
        }

        private static Optional<Place> of(@Nullable Object json) {
            return json instanceof Map<?, ?> hint
                            && "direct-tcp-v1".equals(hint.get("type"))
                            && hint.get("hostname") instanceof String host
                            && !host.isEmpty()
                            && host.length() <= HOST_CHARS_MAX
                            && hint.get("port") instanceof Long port
                            && port > 0
                            && port < 65_536
                    ? Optional.of(new Place(host, port.intValue()))
                    : Optional.empty();
        }

        @Override
        public String toString() {
            return host + ":" + port;
        }
    }

    /** Creates hints with copies of the lists. */
    public Hints {
        direct = List.copyOf(direct);
        relays = List.copyOf(relays);
    }

    /** Returns the transit message that contains these hints. */
    public Map<String, @Nullable Object> message() {
        List<Object> hints = new ArrayList<>(direct.stream().map(Place::toJson).toList());
        relays.forEach(relay -> hints.add(Map.of("type", "relay-v1", "hints", List.of(relay.toJson()))));
        Map<String, @Nullable Object> transit = new LinkedHashMap<>();
        transit.put("abilities-v1", List.of(Map.of("type", "direct-tcp-v1"), Map.of("type", "relay-v1")));
        transit.put("hints-v1", hints);
        return Map.of("transit", transit);
    }

    /**
     * Parses a transit message. The result is empty for another message. Unknown kinds of hints, and those beyond the
     * limit, are ignored.
     */
    public static Optional<Hints> of(Map<?, ?> message) {
        if (!(message.get("transit") instanceof Map<?, ?> transit)) {
            return Optional.empty();
        }
        List<Place> direct = new ArrayList<>();
        List<Place> relays = new ArrayList<>();
        for (Object hint : transit.get("hints-v1") instanceof List<?> all ? all : List.of()) {
            Place.of(hint).ifPresent(direct::add);
            if (hint instanceof Map<?, ?> relay
                    && "relay-v1".equals(relay.get("type"))
                    && relay.get("hints") instanceof List<?> places) {
                places.forEach(place -> Place.of(place).ifPresent(relays::add));
            }
        }
        return Optional.of(new Hints(
                direct.stream().distinct().limit(PLACES_MAX).toList(),
                relays.stream().distinct().limit(PLACES_MAX).toList()));
    }
}
