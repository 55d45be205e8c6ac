package dev.starling.internal.ipfs.gateway;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The format that a request selects.
 *
 * @param parameters those of its media type in the Accept header
 */
record Negotiation(ResponseFormat format, Map<String, String> parameters) {
    /** The parameters of a CAR file, with the values that the gateway supports. */
    static final Map<String, Set<String>> CAR_PARAMETERS =
            Map.of("version", Set.of("1"), "order", Set.of("dfs", "unk"), "dups", Set.of("y", "n"));

    private static final Pattern WEIGHT = Pattern.compile("[01](\\.[0-9]{0,3})?");
    private static final List<ResponseFormat> FORMATS = List.of(ResponseFormat.values());

    /** The query takes precedence over Accept. An unknown {@code format} is ignored, because it may be meant for the site's own scripts. */
    static Negotiation of(List<String> accept, Map<String, String> query) {
        List<Negotiation> accepted = new ArrayList<>();
        accept.forEach(range -> parse(range).filter(one -> one.weight() > 0).ifPresent(accepted::add));
        accepted.sort(Comparator.comparing((Negotiation one) -> !one.isSupported())
                .thenComparingDouble(one -> -one.weight()));
        String named = query.getOrDefault("format", "");
        for (ResponseFormat format : FORMATS) {
            if (format != ResponseFormat.WEB && format.parameter.equals(named)) {
                accepted.removeIf(one -> one.format() != format);
                accepted.add(new Negotiation(format, Map.of()));
            }
        }
        return accepted.isEmpty() ? new Negotiation(ResponseFormat.WEB, Map.of()) : accepted.getFirst();
    }

    private static Optional<Negotiation> parse(String mediaRange) {
        String[] parts = mediaRange.toLowerCase(Locale.ROOT).split(";", -1);
        for (ResponseFormat format : FORMATS) {
            if (format != ResponseFormat.WEB && format.mediaType.equals(parts[0].strip())) {
                Map<String, String> parameters = new HashMap<>();
                for (int index = 1; index < parts.length; index++) {
                    String[] pair = parts[index].split("=", 2);
                    parameters.put(
                            pair[0].strip(),
                            pair.length < 2 ? "" : pair[1].strip().replace("\"", ""));
                }
                return Optional.of(new Negotiation(format, parameters));
            }
        }
        return Optional.empty();
    }

    private double weight() {
        String weight = parameters.getOrDefault("q", "");
        return WEIGHT.matcher(weight).matches() ? Double.parseDouble(weight) : 1;
    }

    private boolean isSupported() {
        return format != ResponseFormat.CAR
                || CAR_PARAMETERS.entrySet().stream()
                        .allMatch(known -> !parameters.containsKey(known.getKey())
                                || known.getValue().contains(parameters.get(known.getKey())));
    }
}
