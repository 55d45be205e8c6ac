package dev.starling.wormhole.transit;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Where one side can be reached for the file itself.
 *
 * @param direct at the computer
 * @param relays where somebody passes on what both say
 */
public record Hints(List<Place> direct, List<Place> relays) {
    private static final int PLACES_MAX = 20;
    private static final int HOST_CHARS_MAX = 253;

    /** A port of TCP; the host is an address or a name. */
    public record Place(String host, int port) {
        private Map<String, @Nullable Object> told() {
            Map<String, @Nullable Object> told = new LinkedHashMap<>();
            told.put("type", "direct-tcp-v1");
            told.put("priority", 0.0);
            told.put("hostname", host);
            told.put("port", (long) port);
            return told;
        }

        private static Optional<Place> of(@Nullable Object told) {
            return told instanceof Map<?, ?> hint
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

    /** Keeps copies. */
    public Hints {
        direct = List.copyOf(direct);
        relays = List.copyOf(relays);
    }

    /** The message that tells them. */
    public Map<String, @Nullable Object> message() {
        List<Object> hints = new ArrayList<>(direct.stream().map(Place::told).toList());
        relays.forEach(relay -> hints.add(Map.of("type", "relay-v1", "hints", List.of(relay.told()))));
        Map<String, @Nullable Object> transit = new LinkedHashMap<>();
        transit.put("abilities-v1", List.of(Map.of("type", "direct-tcp-v1"), Map.of("type", "relay-v1")));
        transit.put("hints-v1", hints);
        return Map.of("transit", transit);
    }

    /** Those in a message; empty where it is about something else. Hints of other kinds are left out, as is what is too much. */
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
