package dev.starling.yjs;

import static dev.starling.yjs.Language.object;
import static dev.starling.yjs.Language.text;

import dev.starling.document.Document;
import dev.starling.internal.documents.wire.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Documents that another program works with, line by line: {@code {"at":client,"ops":[…]}} edits, {@code {"at":client,"apply":hex}} takes in
 * an update, {@code {"at":client,"dump":true}} tells the content. Each line is answered by the updates that came of it, or the content.
 */
final class Partner {
    private static final List<String> ROOTS = List.of("t", "m", "a", "x");

    private final Map<Long, Document> documents = new LinkedHashMap<>();
    private final List<String> updates = new ArrayList<>();

    private Partner() {}

    public static void main(String[] none) throws IOException {
        Partner partner = new Partner();
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            System.out.println(Json.write(partner.answer(object(Json.parse(line)))));
        }
    }

    private Document document(long client) {
        return documents.computeIfAbsent(client, id -> {
            Document made = new Document(id);
            ROOTS.forEach(name -> Language.root(made, name));
            made.onUpdate((update, origin) -> {
                if (origin == null) {
                    updates.add(Vectors.hex(update));
                }
            });
            return made;
        });
    }

    private Object answer(Map<String, @Nullable Object> asked) {
        Document document = document(((Number) Objects.requireNonNull(asked.get("at"))).longValue());
        updates.clear();
        if (asked.get("ops") != null) {
            Language.transact(document, asked.get("ops"));
        } else if (asked.get("apply") != null) {
            document.apply(Vectors.unhex(text(asked.get("apply"))), "remote");
        } else {
            return Language.dump(document, new ArrayList<Object>(ROOTS));
        }
        return List.copyOf(updates);
    }
}
