package album;

import dev.starling.document.Document;
import dev.starling.document.SharedArray;
import dev.starling.documents.OpenDocument;
import dev.starling.spaces.Author;
import dev.starling.spaces.Blob;
import dev.starling.spaces.Member;
import dev.starling.spaces.Space;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** A family album in one document of a space. The space verifies who has written each value, so the document stores no authors. */
record Album(Space space, OpenDocument shared, RandomGenerator random) {
    /** The lines are the name with the author, the caption, and the comments. */
    record Photo(String id, String name, String file, List<String> lines) {}

    static Album open(Space space, RandomGenerator random) {
        OpenDocument shared = space.document("album");
        shared.presence().setLocalState(Map.of());
        return new Album(space, shared, random);
    }

    /** Returns the new photo's id. The space keeps a file as long as a document has its reference. */
    String post(Path path) throws IOException {
        String id = Long.toHexString(random.nextLong());
        Map<String, String> photo = Map.of("name", path.getFileName().toString(), "file", space.blobs().add(path).reference());
        shared.edit(document -> document.map("photos").set(id, photo));
        return id;
    }

    void extendCaption(String id, String text) {
        edit(id, document -> document.text(id).insert(document.text(id).length(), text));
    }

    void comment(String id, String text) {
        edit(id, document -> document.array("comments " + id).push(text));
    }

    void delete(String id) {
        edit(id, document -> {
            document.map("photos").delete(id);
            document.text(id).delete(0, document.text(id).length());
            document.array("comments " + id).delete(0, document.array("comments " + id).size());
        });
    }

    private void edit(String id, Consumer<Document> edit) {
        require(id);
        shared.edit(edit);
    }

    Blob file(String id) {
        return space.blobs().get(require(id).file());
    }

    private Photo require(String id) {
        return find(id).orElseThrow(() -> new IllegalArgumentException("there is no photo " + id + "; 'list' shows the ids"));
    }

    List<Photo> photos() {
        return shared.withLock(document -> document.map("photos").toMap().keySet()).stream()
                .sorted().flatMap(id -> find(id).stream()).toList();
    }

    /** Ignores an entry of another form, which any writer can store. */
    Optional<Photo> find(String id) {
        return shared.withLock(document -> {
            if (!(id.matches("[0-9a-f]+") && document.map("photos").get(id) instanceof Map<?, ?> photo
                    && photo.get("name") instanceof String name && photo.get("file") instanceof String file)) {
                return Optional.empty();
            }
            String author = space.authorOf(document.map("photos"), id).map(Author::name).orElseThrow();
            List<String> lines = new ArrayList<>(List.of(name + " by " + author, "caption: " + document.text(id)));
            SharedArray comments = document.array("comments " + id);
            for (int i = 0; i < comments.size(); i++) {
                lines.add(space.authorOf(comments, i).map(Author::name).orElseThrow() + ": " + comments.get(i));
            }
            return Optional.of(new Photo(id, name, file, lines));
        });
    }

    /** Returns the names of the members that have the album open on another device. */
    List<String> online() {
        return shared.presence().states().keySet().stream()
                .flatMap(client -> shared.presence().peerOf(client).flatMap(space::memberOf).stream())
                .distinct().map(Member::name).sorted().toList();
    }
}
