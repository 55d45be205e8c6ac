package dev.starling.yjs;

import static dev.starling.internal.documents.sync.DocumentAccess.CRDT;
import static dev.starling.yjs.Language.list;
import static dev.starling.yjs.Language.number;
import static dev.starling.yjs.Language.object;

import dev.starling.document.Document;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What several people did, event by event. Clients of Yjs tidy up formats of others and send that as updates of their own; we do not,
 * and take over the recorded ones. The recorded edits refer to what Yjs showed, including parts of updates that arrived early.
 */
final class History {
    private static final String REMOTE = "remote";

    private final List<Document> documents = new ArrayList<>();
    private final List<byte[]> log = new ArrayList<>();
    private final List<String> emitted = new ArrayList<>();

    private History(Map<String, @Nullable Object> given) {
        for (Object client : list(given.get("clients"))) {
            Document document = Vectors.opened(given, ((Number) Objects.requireNonNull(client)).longValue(), true);
            document.onUpdate((update, origin) -> {
                if (origin == null) {
                    emitted.add(Vectors.hex(update));
                    log.add(update);
                }
            });
            documents.add(document);
        }
    }

    static Map<String, @Nullable Object> play(Map<String, @Nullable Object> given) {
        History history = new History(given);
        List<Object> updates = new ArrayList<>();
        for (Object event : list(given.get("ev"))) {
            history.emitted.clear();
            history.happen(object(event));
            updates.add(List.copyOf(history.emitted));
        }
        Map<String, @Nullable Object> out = new LinkedHashMap<>();
        out.put("u", updates);
        out.put(
                "dumps",
                history.documents.stream()
                        .map(each -> Language.dump(each, given.get("roots")))
                        .toList());
        out.put("svs", history.documents.stream().map(Vectors::vector).toList());
        out.put("state", Vectors.hex(history.documents.getFirst().encodeState()));
        return out;
    }

    private void happen(Map<String, @Nullable Object> event) {
        Document document = documents.get(number(event.get("c")));
        if (event.get("ops") != null) {
            Language.transact(document, event.get("ops"));
            return;
        }
        if (event.get("r") != null) {
            list(event.get("r")).forEach(update -> CRDT.applyPartially(document, log.get(number(update)), REMOTE));
        } else {
            Document source = documents.get(number(event.get("s")));
            CRDT.applyPartially(document, source.encodeDiff(document.stateVector()), REMOTE);
        }
        if (event.get("u") != null) {
            for (Object update : list(event.get("u"))) {
                byte[] tidied = Vectors.unhex(update);
                CRDT.applyPartially(document, tidied, REMOTE);
                emitted.add(Vectors.hex(tidied));
                log.add(tidied);
            }
        }
    }
}
