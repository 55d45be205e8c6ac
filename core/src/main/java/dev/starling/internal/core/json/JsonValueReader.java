package dev.starling.internal.core.json;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonFactoryBuilder;

/** Reads untrusted JSON text into maps, lists, strings, booleans, numbers and null. The last of two equal keys counts. Thread-safe. */
public final class JsonValueReader {
    /** The rules in which the formats on top of JSON differ. */
    public interface Dialect {
        /** Returns the value of a number. */
        Object number(double value);

        /** Returns the value of an object, whose fields are in the order of the text. */
        default Map<String, @Nullable Object> object(Map<String, @Nullable Object> fields) {
            return fields;
        }

        /** Throws if a value must not be inside this many arrays and objects. */
        default void checkDepth(int depth) {}
    }

    private final JsonFactory factory;
    private final Dialect dialect;

    /** @param nestingMax the number of arrays and objects that may be open at once */
    public JsonValueReader(int nestingMax, Dialect dialect) {
        this.dialect = dialect;
        factory = new JsonFactoryBuilder()
                // Untrusted peers choose the field names, so they do not go into a table that all parsers share.
                .disable(TokenStreamFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
                // The caller has limited the text, and each token takes time and memory in proportion to its length.
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxNestingDepth(nestingMax)
                        .maxNameLength(Integer.MAX_VALUE)
                        .maxStringLength(Integer.MAX_VALUE)
                        .maxNumberLength(Integer.MAX_VALUE)
                        .build())
                .build();
    }

    /**
     * Parses one JSON value.
     *
     * @throws IllegalArgumentException if the text is not valid JSON or is nested too deeply; the message does not quote the text
     */
    public @Nullable Object parse(String text) {
        try (JsonParser parser = factory.createParser(ObjectReadContext.empty(), text)) {
            if (parser.nextToken() == null) {
                throw invalid(parser.currentLocation());
            }
            Object value = read(parser, 0);
            if (parser.nextToken() != null) {
                throw invalid(parser.currentTokenLocation());
            }
            return value;
        } catch (StreamConstraintsException tooDeep) {
            throw new IllegalArgumentException("the JSON has too many levels of nesting");
        } catch (JacksonException malformed) {
            throw invalid(malformed.getLocation());
        }
    }

    private static IllegalArgumentException invalid(@Nullable TokenStreamLocation at) {
        return new IllegalArgumentException("invalid JSON" + (at == null ? "" : " at character " + at.getCharOffset()));
    }

    private @Nullable Object read(JsonParser parser, int depth) {
        dialect.checkDepth(depth);
        return switch (parser.currentToken()) {
            case START_OBJECT -> readObject(parser, depth);
            case START_ARRAY -> readArray(parser, depth);
            case VALUE_STRING -> parser.getString();
            // Jackson would convert an integer exactly first, which loses the sign of -0 and is slow for a long one.
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> dialect.number(Double.parseDouble(parser.getString()));
            case VALUE_TRUE -> true;
            case VALUE_FALSE -> false;
            default -> null;
        };
    }

    private Map<String, @Nullable Object> readObject(JsonParser parser, int depth) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        for (String name = parser.nextName(); name != null; name = parser.nextName()) {
            parser.nextToken();
            fields.put(name, read(parser, depth + 1));
        }
        return dialect.object(fields);
    }

    private List<@Nullable Object> readArray(JsonParser parser, int depth) {
        List<@Nullable Object> elements = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            elements.add(read(parser, depth + 1));
        }
        return elements;
    }
}
