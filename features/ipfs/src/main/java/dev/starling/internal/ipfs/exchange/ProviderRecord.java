package dev.starling.internal.ipfs.exchange;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.json.JsonFactory;

/**
 * A provider that a delegated router has named. Nothing in it is authenticated.
 *
 * @param addresses its libp2p addresses
 * @param gateways the URLs at which it serves blocks over HTTP
 */
public record ProviderRecord(PeerId peer, List<Multiaddr> addresses, List<String> gateways) {
    private static final int RECORDS_MAX = 100;
    private static final int ADDRESSES_MAX = 32;
    private static final Pattern HTTP = Pattern.compile(
            "/(?:(?:dns[46]?|ip4)/(?<host>[A-Za-z0-9.-]+)|ip6/(?<ip6>[0-9a-fA-F:]+))(?:/tcp/(?<port>[0-9]{1,5}))?"
                    + "/(?:(?<plain>http)|https|tls(?:/sni/(?<sni>[A-Za-z0-9.-]+))?/http)(?:/p2p/\\w+)?");

    /** Decodes a complete response like {@link #read}. */
    public static List<ProviderRecord> decode(byte[] response) {
        List<ProviderRecord> records = new ArrayList<>();
        try {
            read(new ByteArrayInputStream(response), records::add);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return records;
    }

    /**
     * Reads a response in NDJSON or JSON, and passes on each record as soon as its line is complete. Records with an unknown schema and
     * addresses with an unknown protocol are skipped, as the specification requires.
     *
     * @param receiver returns false if it needs no further record
     * @throws IllegalArgumentException if the response is not JSON
     */
    public static void read(InputStream response, Predicate<ProviderRecord> receiver) throws IOException {
        List<ProviderRecord> records = new ArrayList<>();
        try (JsonParser in = new JsonFactory().createParser(ObjectReadContext.empty(), response)) {
            int passed = 0;
            while (passed < RECORDS_MAX && in.nextToken() != null) {
                if (in.currentToken() != JsonToken.START_OBJECT) {
                    throw new IllegalArgumentException("the response is not a JSON object");
                }
                readObject(in, records, /* outermost= */ true);
                while (passed < records.size()) {
                    if (!receiver.test(records.get(passed++))) {
                        return;
                    }
                }
            }
        } catch (JacksonIOException e) {
            throw Objects.requireNonNull(e.getCause());
        } catch (JacksonException e) {
            throw new IllegalArgumentException("the response is not valid JSON", e);
        }
    }

    /** Reads a record, or the object that holds the list of records. */
    private static void readObject(JsonParser in, List<ProviderRecord> records, boolean outermost) {
        String schema = "";
        String id = "";
        List<String> addresses = new ArrayList<>();
        for (String field = in.nextName(); field != null; field = in.nextName()) {
            JsonToken value = in.nextToken();
            if (value == JsonToken.VALUE_STRING) {
                schema = field.equals("Schema") ? in.getString() : schema;
                id = field.equals("ID") ? in.getString() : id;
            } else if (value == JsonToken.START_ARRAY) {
                for (JsonToken item = in.nextToken(); item != JsonToken.END_ARRAY; item = in.nextToken()) {
                    if (item == JsonToken.START_OBJECT && outermost && field.equals("Providers")) {
                        readObject(in, records, /* outermost= */ false);
                    } else if (item == JsonToken.VALUE_STRING
                            && field.equals("Addrs")
                            && addresses.size() < ADDRESSES_MAX) {
                        addresses.add(in.getString());
                    } else {
                        in.skipChildren();
                    }
                }
            } else {
                in.skipChildren();
            }
        }
        if ((schema.equals("peer") || schema.equals("bitswap")) && records.size() < RECORDS_MAX) {
            parsed(PeerId::parse, id).ifPresent(peer -> records.add(of(peer, addresses)));
        }
    }

    private static ProviderRecord of(PeerId peer, List<String> texts) {
        List<Multiaddr> addresses = new ArrayList<>();
        List<String> gateways = new ArrayList<>();
        for (String text : texts) {
            Matcher http = HTTP.matcher(text);
            if (http.matches()) {
                gateways.add(toUrl(http));
            } else {
                parsed(Multiaddr::parse, text).ifPresent(addresses::add);
            }
        }
        return new ProviderRecord(peer, List.copyOf(addresses), List.copyOf(gateways));
    }

    /** A server name replaces the host, because the certificate is issued for it. */
    private static String toUrl(Matcher http) {
        boolean plain = http.group("plain") != null;
        String host = Objects.requireNonNullElse(http.group("host"), "[" + http.group("ip6") + "]");
        return (plain ? "http://" : "https://") + Objects.requireNonNullElse(http.group("sni"), host) + ":"
                + Objects.requireNonNullElse(http.group("port"), plain ? "80" : "443");
    }

    private static <T> Optional<T> parsed(Function<String, T> parser, String text) {
        try {
            return Optional.of(parser.apply(text));
        } catch (IllegalArgumentException unknown) {
            return Optional.empty();
        }
    }
}
