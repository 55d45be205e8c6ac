import static dev.starling.internal.documents.sync.DocumentAccess.CRDT;

import dev.starling.document.Awareness;
import dev.starling.document.Delta;
import dev.starling.document.Document;
import dev.starling.document.Position;
import dev.starling.document.SharedArray;
import dev.starling.document.SharedMap;
import dev.starling.document.SharedText;
import dev.starling.document.UndoHistory;
import dev.starling.document.XmlElement;
import dev.starling.documents.Documents;
import dev.starling.documents.History;
import dev.starling.documents.OpenDocument;
import dev.starling.documents.Presence;
import dev.starling.encoding.Multiaddr;
import dev.starling.identity.Identity;
import dev.starling.peer.Peer;
import dev.starling.spaces.Blobs;
import dev.starling.spaces.Role;
import dev.starling.spaces.Space;
import dev.starling.spaces.Spaces;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ObjIntConsumer;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/** The rows of documents and spaces. */
final class DocumentRows extends Operations {
    static void declare() {
        types();
        updates();
        openDocuments();
        spaces();
    }

    private static void types() {
        row("text-read", "toString, toDelta and length of a formatted text of n pieces", 10_000, n -> {
            SharedText text = formatted(n).text("t");
            return times(5, _ -> sink = List.of(text.toString(), text.toDelta(), text.length()));
        }, "encodeState", n -> {
            Document document = formatted(n);
            return times(5, _ -> sink = document.encodeState());
        });
        row("text-delta", "SharedText.apply of n deltas at random places", 1_000, n -> {
            SharedText text = formatted(n).text("t");
            return times(n, _ -> text.apply(List.of(
                    new Delta.Retain(RANDOM.nextInt(n)), new Delta.Insert("x"))));
        }, "insert", n -> {
            SharedText text = formatted(n).text("t");
            return times(n, _ -> text.insert(RANDOM.nextInt(n), "x", Map.of()));
        });
        row("array", "push, get and delete of n elements, and toList", 10_000, n -> () -> {
            SharedArray list = new Document(1).array("a");
            repeat(n, i -> list.push("v" + i));
            repeat(n, _ -> sink = list.get(RANDOM.nextInt(n)));
            sink = list.toList();
            repeat(n, _ -> list.delete(list.size() - 1, 1));
        }, "TreeMap", DocumentRows::treeMap);
        row("map", "set, get and has of n keys, toMap and clear", 10_000, n -> () -> {
            SharedMap map = new Document(1).map("m");
            repeat(n, i -> map.set("k" + i, i));
            repeat(n, i -> sink = map.has("k" + i) ? map.get("k" + i) : map.size());
            sink = map.toMap();
            map.clear();
        }, "TreeMap", DocumentRows::treeMap);
        row("xml", "n elements with an attribute and a text, and toString", 2_000, n -> () -> {
            var xml = new Document(1).xml("x");
            repeat(n, i -> {
                XmlElement element = new XmlElement("p");
                element.attribute("id", i);
                element.insert(0, List.of(SharedText.ofXml("some text")));
                xml.insert(RANDOM.nextInt(i + 1), List.of(element));
            });
            sink = xml.toString();
        }, "4 n text edits", n -> () -> formatted(4 * n));
        row("position", "at, toBytes, of and resolve, n times in a text of n pieces", 10_000, n -> {
            Document document = formatted(n);
            return times(n, _ -> sink = Position.of(Position.at(document.text("t"), RANDOM.nextInt(n), false).toBytes()).resolve(document));
        }, "n text edits", n -> () -> formatted(n));
        undo("undo-text", "insertions", 2_000, (document, i) -> document.text("t").insert(RANDOM.nextInt(i + 1), "x"));
        undo("undo-typing", "keystrokes at the end", 5_000, (document, i) -> document.text("t").insert(i, "x"));
        undo("undo-map", "writes of one key", 2_000, (document, i) -> document.map("m").set("k", i));
    }

    private static void undo(String name, String edits, int size, ObjIntConsumer<Document> edit) {
        row(name, "undo and redo of n " + edits, size, n -> {
            Document document = new Document(1);
            var options = UndoHistory.Options.DEFAULT.captureTimeoutMs(0);
            UndoHistory history = new UndoHistory(document, List.of(document.text("t"), document.map("m")), options, () -> 0);
            repeat(n, i -> edit.accept(document, i));
            return times(2 * n, i -> require(i < n ? history.undo() : history.redo()));
        }, "2 n edits", n -> {
            Document document = new Document(1);
            return times(2 * n, i -> edit.accept(document, i));
        });
    }

    private static void updates() {
        row("format-2", "encodeStateV2 and applyV2 of n pieces", 5_000, n -> {
            Document document = formatted(n);
            return () -> new Document(2).applyV2(document.encodeStateV2(), null);
        }, "format 1", n -> {
            Document document = formatted(n);
            return () -> new Document(2).apply(document.encodeState());
        });
        row("merge", "merging n updates of 10 clients into one", 5_000, n -> {
            List<byte[]> updates = updates(n);
            return () -> sink = CRDT.merge(updates);
        }, "apply", n -> {
            List<byte[]> updates = updates(n);
            return () -> updates.forEach(new Document(0)::apply);
        });
        row("diff", "stateVector and encodeDiff for an equal replica of n pieces", 10_000, n -> {
            Document document = formatted(n);
            return times(5, _ -> sink = document.encodeDiff(document.stateVector()));
        }, "encodeState", n -> {
            Document document = formatted(n);
            return times(5, _ -> sink = document.encodeState());
        });
        row("awareness", "n clients set, encode and apply a state; then states and tick", 500, n -> () -> {
            Awareness all = new Awareness(0, 0);
            repeat(n, i -> {
                Awareness one = new Awareness(i + 1, 0);
                one.setLocalState(Map.of("x", i), 0);
                all.apply(one.encode(List.of(i + 1L)), null, 0);
            });
            all.tick(1);
            require(all.states().size() == n + 1);
        }, "n text edits", n -> () -> formatted(n));
    }

    private static void openDocuments() {
        row("documents-open", "Documents.open of n documents", 1, n -> {
            Documents documents = Documents.on(storingPeer());
            return times(n, _ -> documents.open("d" + RANDOM.nextLong(), "secret"));
        }, "the JDK's PBKDF2", n -> times(n, _ -> sink = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                .generateSecret(new PBEKeySpec("secret".toCharArray(), bytes(16), 100_000, 256))));
        row("history-add", "History.add and readNew of n messages", 1_000, n -> {
            History log = Documents.on(storingPeer()).openPublic("d").messageLog("m");
            return times(n, i -> sink = List.of(log.add(Map.of("text", "message " + i)), log.readNew()));
        }, "OpenDocument.edit", n -> {
            OpenDocument open = Documents.on(storingPeer()).openPublic("d");
            return times(n, i -> open.edit(document -> document.array("m").push(Map.of("text", "message " + i))));
        });
        row("history-reopen", "open, messageLog and readNew with n stored messages", 1_000, n -> {
            Documents documents = storedMessages(n);
            return () -> require(documents.openPublic("d").messageLog("m").readNew().size() == n);
        }, "open", n -> {
            Documents documents = storedMessages(n);
            return () -> documents.openPublic("d");
        });
        row("presence", "Presence.setLocalState and states, n times", 1_000, n -> {
            Presence presence = Documents.on(peer()).openPublic("d").presence();
            return times(n, i -> {
                presence.setLocalState(Map.of("x", i));
                sink = presence.states();
            });
        }, "Awareness", n -> {
            Awareness awareness = new Awareness(1, 0);
            return times(n, i -> {
                awareness.setLocalState(Map.of("x", i), 0);
                sink = List.of(awareness.encode(List.of(1L)), awareness.states());
            });
        });
    }

    private static void spaces() {
        row("space-documents", "n documents are opened and edited, and then listed", 100, n -> {
            Space space = space(storingPeer());
            return () -> {
                repeat(n, i -> space.document("d" + i).edit(document -> document.map("m").set("k", i)));
                require(space.documents().size() == n);
            };
        }, "n signatures", DocumentRows::signatures);
        row("space-invite", "n invitations, each followed by members and name", 100, n -> {
            Space space = space(storingPeer());
            return times(n, i -> sink = List.of(space.invite("guest " + i, Role.WRITER), space.members(), space.name()));
        }, "3 n signatures", n -> signatures(3 * n));
        row("space-members", "memberOf and self, 1,000 times among n members", 20, n -> {
            Peer peer = peer();
            Space space = space(peer);
            repeat(n, i -> space.addKeeper("keeper " + i, Multiaddr.of(world().newIdentity().peerId())));
            sink = space.members();
            return times(1_000, _ -> sink = List.of(space.memberOf(peer.peerId()), space.self()));
        }, "Space.test", n -> {
            Peer peer = peer();
            Space space = space(peer);
            return times(2_000, _ -> sink = space.test(peer.peerId()));
        });
        row("space-files", "add, get and open of n files of 1 kB", 50, n -> {
            Blobs blobs = space(storingPeer()).blobs();
            return times(n, _ -> {
                try (var file = Channels.newInputStream(blobs.get(blobs.add(bytes(1_000)).reference()).open())) {
                    sink = file.readAllBytes();
                }
            });
        }, "synced files", n -> {
            Path folder = folder();
            return times(n, i -> sink = Files.readAllBytes(
                    Files.write(folder.resolve("f" + i), bytes(1_000), StandardOpenOption.CREATE, StandardOpenOption.SYNC)));
        });
    }

    static Space space(Peer peer) {
        return Spaces.on(peer).create("family", "Ann");
    }

    static Timed signatures(int count) {
        Identity identity = Identity.generate(RANDOM);
        return times(count, _ -> sink = identity.sign(bytes(100)));
    }

    private static Documents storedMessages(int count) throws Exception {
        Documents documents = Documents.on(storingPeer());
        try (OpenDocument open = documents.openPublic("d")) {
            History log = open.messageLog("m");
            repeat(count, i -> log.add(Map.of("text", "message " + i)));
            require(open.awaitStored(WAIT));
        }
        return documents;
    }

    private static Document formatted(int pieces) throws Exception {
        Document document = new Document(1);
        SharedText text = document.text("t");
        repeat(pieces, i -> text.insert(RANDOM.nextInt(i + 1), "x", i % 20 == 0 ? Map.of("bold", true) : Map.of()));
        return document;
    }

    private static List<byte[]> updates(int count) throws Exception {
        List<byte[]> updates = new ArrayList<>();
        repeat(10, client -> {
            Document document = new Document(client + 1);
            document.onUpdate((update, _) -> updates.add(update));
            repeat(count / 10, i -> document.text("t" + client).insert(RANDOM.nextInt(i + 1), "x"));
        });
        return updates;
    }

    private static Timed treeMap(int size) {
        return () -> {
            Map<String, Integer> map = new TreeMap<>();
            repeat(size, i -> map.put("k" + i, i));
            repeat(size, i -> sink = map.get("k" + i));
            sink = new HashMap<>(map);
            repeat(size, i -> map.remove("k" + i));
        };
    }
}
