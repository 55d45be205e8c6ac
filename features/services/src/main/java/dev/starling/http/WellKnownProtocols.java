package dev.starling.http;

import dev.starling.peer.PeerException;
import java.io.ByteArrayOutputStream;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/**
 * The resource that maps protocol ids to paths. The specification nests the map under {@code "protocols"}, but go-libp2p
 * and js-libp2p write and read it flat. This class writes it flat and reads both forms.
 */
final class WellKnownProtocols {
    static final String PATH = "/.well-known/libp2p/protocols";
    static final int BYTES_MAX = 64 << 10;

    private static final JsonFactory JSON = new JsonFactory();

    private WellKnownProtocols() {}

    static byte[] encode(Map<String, String> paths) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator out = JSON.createGenerator(ObjectWriteContext.empty(), bytes)) {
            out.writeStartObject();
            paths.forEach((protocol, path) -> out.writeObjectPropertyStart(protocol)
                    .writeStringProperty("path", path)
                    .writeEndObject());
            out.writeEndObject();
        }
        return bytes.toByteArray();
    }

    /** @throws PeerException with {@code PROTOCOL} if the bytes are not such a map */
    static SortedMap<String, String> decode(byte[] bytes) {
        SortedMap<String, String> paths = new TreeMap<>();
        try (JsonParser in = JSON.createParser(ObjectReadContext.empty(), bytes)) {
            if (in.nextToken() != JsonToken.START_OBJECT) {
                throw new PeerException(
                        PeerException.Code.PROTOCOL,
                        "the server's list of protocols is unusable, because " + PATH + " is not a JSON object");
            }
            readMap(in, paths, true);
        } catch (JacksonException e) {
            throw new PeerException(
                    PeerException.Code.PROTOCOL,
                    "the server's list of protocols is unusable, because " + PATH + " is not valid JSON",
                    e);
        }
        return Collections.unmodifiableSortedMap(paths);
    }

    private static void readMap(JsonParser in, Map<String, String> paths, boolean outermost) {
        for (String name = in.nextName(); name != null; name = in.nextName()) {
            if (in.nextToken() != JsonToken.START_OBJECT) {
                in.skipChildren();
            } else if (outermost && name.equals("protocols")) {
                readMap(in, paths, false);
            } else {
                readEntry(in, name, paths);
            }
        }
    }

    private static void readEntry(JsonParser in, String protocol, Map<String, String> paths) {
        for (String name = in.nextName(); name != null; name = in.nextName()) {
            if (in.nextToken() == JsonToken.VALUE_STRING && name.equals("path")) {
                String path = in.getString();
                paths.put(protocol, path.startsWith("/") ? path : "/" + path);
            } else {
                in.skipChildren();
            }
        }
    }
}
