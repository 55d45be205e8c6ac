package dev.starling.document;

import dev.starling.core.Bytes;
import dev.starling.internal.documents.sync.AuthoredUpdates.Update;
import dev.starling.internal.documents.wire.ByteReader;
import dev.starling.internal.documents.wire.StructReader;
import dev.starling.internal.documents.wire.StructWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Divides an update by client, because a commit of a space has one author. */
final class ClientParts {
    /** A browser has the edits of few connections, and ordering the parts takes quadratic time. */
    private static final int CLIENTS_MAX = 64;

    private ClientParts() {}

    /** See {@link dev.starling.internal.documents.sync.DocumentAccess#byClient}. */
    static Optional<List<Update>> of(byte[] update, Document document) {
        StructStore scratch = new StructStore(0);
        scratch.weightMax = document.memoryBytesMax();
        DecodedUpdate all = DecodedUpdate.read(StructReader.format1(update), scratch);
        Map<Long, Long> clocks = new HashMap<>(Document.readVector(new ByteReader(document.stateVector())));
        Map<ClientStructs, List<Struct>> rows = UpdateMerger.after(all.structs(), clocks);
        List<ClientStructs> waiting = new ArrayList<>(rows.keySet());
        waiting.sort(Comparator.comparingLong(client -> client.id));
        List<Update> parts = new ArrayList<>();
        while (!waiting.isEmpty()) {
            DeleteSet deleted = waiting.size() == 1 ? all.deleted() : new DeleteSet();
            Optional<DecodedUpdate> next = waiting.stream()
                    .map(client -> new DecodedUpdate(Map.of(client, rows.getOrDefault(client, List.of())), deleted))
                    .filter(part -> waiting.size() <= CLIENTS_MAX && isApplicable(part, clocks))
                    .findFirst();
            if (next.isEmpty()) {
                return Optional.empty();
            }
            next.get().structs().forEach((client, row) -> {
                waiting.remove(client);
                clocks.put(client.id, row.getLast().end());
                parts.add(encode(client.id, next.get()));
            });
        }
        if (parts.isEmpty()) {
            DecodedUpdate deletions = new DecodedUpdate(Map.of(), all.deleted());
            return isApplicable(deletions, clocks) ? Optional.of(List.of(encode(0, deletions))) : Optional.empty();
        }
        return Optional.of(parts);
    }

    private static boolean isApplicable(DecodedUpdate part, Map<Long, Long> clocks) {
        return part.requiredClocks().entrySet().stream().allMatch(required -> {
            long client = required.getKey().id;
            long known = clocks.getOrDefault(client, 0L);
            List<Struct> own = part.structs().get(required.getKey());
            return own == null
                    ? required.getValue() <= known
                    : required.getValue() <= own.getLast().end() && AuthorQueues.continues(part, client, known);
        });
    }

    private static Update encode(long client, DecodedUpdate part) {
        return new Update(client, Bytes.wrap(part.write(StructWriter.format1())), /* withdrawn= */ false);
    }
}
