package dev.starling.internal.ipfs.ipld;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;

/** Decodes DAG-JSON and plain JSON. Whitespace and the order of keys are free, as in other implementations. */
final class JsonReader {
    /** The key that marks a link or bytes in DAG-JSON. */
    static final Bytes SLASH = Bytes.utf8("/");

    static final Bytes BYTES = Bytes.utf8("bytes");

    /** A table of keys would keep the text of untrusted blocks in memory. */
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .disable(TokenStreamFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
            .build();

    private final JsonParser in;
    private final boolean dag;
    private final DecodingBudget budget = new DecodingBudget();

    private JsonReader(JsonParser in, boolean dag) {
        this.in = in;
        this.dag = dag;
    }

    /** Decodes a block. In plain JSON, the key {@code /} has no special meaning. */
    static Value decode(ByteBuffer block, boolean dag) {
        return parse(block, in -> {
            Value value = new JsonReader(in, dag).value(in.nextToken(), 0);
            if (in.nextToken() != null) {
                throw new IllegalArgumentException("more text follows the JSON value");
            }
            return value;
        });
    }

    /** Returns the links of a DAG-JSON block in the order of their appearance, without keeping its other values. */
    static List<Cid> links(ByteBuffer block) {
        return parse(block, in -> {
            List<Cid> links = new ArrayList<>();
            // A link consists of four tokens. This is the number of them that have just been read.
            int matched = 0;
            String text = "";
            for (JsonToken token = in.nextToken(); token != null; token = in.nextToken()) {
                if (matched == 3 && token == JsonToken.END_OBJECT) {
                    links.add(Cid.parse(text));
                }
                if (matched == 2 && token == JsonToken.VALUE_STRING) {
                    text = in.getString();
                    matched = 3;
                } else if (matched == 1 && token == JsonToken.PROPERTY_NAME && "/".equals(in.currentName())) {
                    matched = 2;
                } else {
                    matched = token == JsonToken.START_OBJECT ? 1 : 0;
                }
            }
            return links;
        });
    }

    private static <T> T parse(ByteBuffer block, Function<JsonParser, T> reader) {
        try (JsonParser in = FACTORY.createParser(ObjectReadContext.empty(), Blocks.copy(block))) {
            return reader.apply(in);
        } catch (StreamConstraintsException e) {
            throw new DecodingBudget.ExceededException("it is nested too deeply, or has a very long number or key");
        } catch (JacksonException e) {
            throw new IllegalArgumentException("it is not valid JSON: " + e.getOriginalMessage(), e);
        }
    }

    private Value value(@Nullable JsonToken token, int depth) {
        budget.count(depth);
        if (token == null) {
            throw new IllegalArgumentException("it has no JSON value");
        }
        return switch (token) {
            case VALUE_NULL -> new Value.Null();
            case VALUE_TRUE, VALUE_FALSE -> new Value.Bool(token == JsonToken.VALUE_TRUE);
            case VALUE_NUMBER_INT -> integer(in.getBigIntegerValue());
            case VALUE_NUMBER_FLOAT -> new Value.Real(in.getDoubleValue());
            case VALUE_STRING -> new Value.Text(Bytes.utf8(in.getString()));
            case START_ARRAY -> list(depth);
            case START_OBJECT -> map(depth);
            default -> throw new IllegalArgumentException("it has the unexpected JSON token " + token);
        };
    }

    private static Value integer(BigInteger number) {
        if (number.bitLength() > Long.SIZE) {
            throw new DecodingBudget.ExceededException("it has an integer of more than 64 bits");
        }
        return new Value.Int(number.signum() < 0, (number.signum() < 0 ? number.not() : number).longValue());
    }

    private Value list(int depth) {
        List<Value> items = new ArrayList<>();
        for (JsonToken token = in.nextToken(); token != JsonToken.END_ARRAY; token = in.nextToken()) {
            items.add(value(token, depth + 1));
        }
        return new Value.Items(items);
    }

    private Value map(int depth) {
        SequencedMap<Bytes, Value> fields = new LinkedHashMap<>();
        for (String key = in.nextName(); key != null; key = in.nextName()) {
            if (fields.put(Bytes.utf8(key), value(in.nextToken(), depth + 1)) != null) {
                throw new IllegalArgumentException("a map has the key \"" + key + "\" twice");
            }
        }
        Value reserved = dag && fields.size() == 1 ? fields.get(SLASH) : null;
        if (reserved instanceof Value.Text(Bytes cid)) {
            return new Value.Reference(Cid.parse(cid.text()));
        }
        if (reserved instanceof Value.Fields inner
                && inner.fields().size() == 1
                && inner.fields().get(BYTES) instanceof Value.Text(Bytes base64)) {
            return new Value.Binary(Bytes.wrap(Base64.getDecoder().decode(base64.backingArray())));
        }
        return new Value.Fields(fields);
    }
}
