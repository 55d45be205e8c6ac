package dev.starling.fuzz;

import static dev.starling.internal.documents.sync.DocumentAccess.CRDT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.RoomConfig;
import dev.starling.core.Bytes;
import dev.starling.document.Awareness;
import dev.starling.document.Change;
import dev.starling.document.Document;
import dev.starling.document.MalformedUpdate;
import dev.starling.document.Position;
import dev.starling.document.SharedMap;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.documents.rooms.RoomInput;
import dev.starling.internal.documents.rooms.RoomMachine;
import dev.starling.internal.documents.rooms.RoomOutput;
import dev.starling.internal.documents.rooms.SignalInput;
import dev.starling.internal.documents.rooms.SignalMachine;
import dev.starling.internal.documents.rooms.SignalOutput;
import dev.starling.internal.documents.wire.Json;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Shared documents, and the rooms in which browsers write them. */
final class DocumentTargets {
    private static final int WEIGHT_MAX = 200_000;
    private static final PeerId OTHER = Identity.ofSeed(Bytes.of(new byte[32])).peerId();
    private static final List<String> PARTS = List.of("\u0001\u0001t", "\u0001\u0001a", "\u0001\u0001m\u0001k", "null");

    static final List<FuzzTarget> ALL = List.of(
            new FuzzTarget("document-update", PARTS, input -> updates(input, false)),
            new FuzzTarget("document-update2", PARTS, input -> updates(input, true)),
            new FuzzTarget("room-machine", PARTS, DocumentTargets::room),
            new FuzzTarget(
                    "room-signalling",
                    List.of("\"type\":", "\"topic\":\"r\"", "\"topics\":[\"r\"]", "\"publish\"", "\"subscribe\"", "\n"),
                    DocumentTargets::signalling));

    private DocumentTargets() {}

    private static void mayBeRefused(Runnable use) {
        try {
            use.run();
        } catch (MalformedUpdate refused) {
            // As it is documented.
        }
    }

    private static Document written() {
        Document document = new Document(1);
        document.memoryBytesMax(WEIGHT_MAX);
        document.text("t").insert(0, "hello 😀 all");
        document.text("t").format(1, 3, Map.of("b", true));
        document.array("a").push(1, "two", new SharedMap());
        document.map("m").set("k", 5);
        return document;
    }

    /** Not the order: who lies about his neighbours stands elsewhere in each copy, as with Yjs. */
    private static List<Integer> sizes(Document document) {
        document.text("t").toDelta();
        return List.of(document.text("t").length(), document.array("a").size());
    }

    /** Updates one after another, each with its length: the document stays within its memory, can be read and edited, and copied. */
    private static void updates(byte[] input, boolean second) {
        Document document = written();
        Consumer<Change> reading = change -> {
            change.delta();
            change.entries();
            change.path();
        };
        document.text("t").observeDeep(reading);
        document.array("a").observeDeep(reading);
        document.map("m").observeDeep(reading);
        document.onUpdate((update, origin) -> CRDT.toFormat2(update));
        for (Script script = new Script(input); script.more(); ) {
            byte[] update = script.bytes(script.number()).toArray();
            if (second) {
                mayBeRefused(() -> document.applyV2(update, null));
            } else {
                mayBeRefused(() -> document.apply(update));
                mayBeRefused(() -> CRDT.merge(List.of(update, document.encodeState())));
                mayBeRefused(() -> document.encodeDiff(update));
                mayBeRefused(() -> Position.of(update).resolve(document));
                mayBeRefused(() -> new Awareness(1, 0).apply(update, null, 0));
            }
            assertThat(document.memoryBytes()).isBetween(0L, 2L * WEIGHT_MAX);
        }
        assertThat(document.array("a").toPlain()).hasSize(document.array("a").size());
        document.map("m").toPlain();
        // Somebody may have written under our number.
        Document copy = new Document(0x7654_3210_ffL);
        copy.apply(document.encodeState());
        Document again = new Document(5);
        again.applyV2(copy.encodeStateV2(), null);
        assertThat(sizes(again)).isEqualTo(sizes(copy));
        int length = copy.text("t").length();
        copy.text("t").insert(length / 2, "x");
        copy.text("t").delete(0, length + 1);
        assertThat(copy.text("t").length()).isZero();
        copy.array("a").push("last");
        copy.array("a").delete(0, copy.array("a").size());
    }

    /** Browsers and another peer say anything, and nothing is thrown; when all have gone nobody is left. */
    private static void room(byte[] input) {
        RoomMachine room = new RoomMachine(written(), RoomConfig.DEFAULT);
        final class Surroundings extends ScriptEnv<RoomOutput> {
            Surroundings() {
                super(1);
            }

            @Override
            public void out(RoomOutput output) {}

            void give(RoomInput one, int seconds) {
                nowNs += seconds * SECOND;
                room.handle(one, this);
                room.handle(new RoomInput.Tick(), this);
            }
        }
        Surroundings env = new Surroundings();
        env.give(new RoomInput.Entered(0), 0);
        env.give(new RoomInput.Entered(1), 0);
        for (Script script = new Script(input); script.more(); ) {
            int choice = script.number();
            Bytes said = script.bytes(script.number());
            RoomInput one = switch (choice & 7) {
                case 0, 1 -> new RoomInput.Said(choice & 1, said);
                case 2 -> new RoomInput.Heard(OTHER, said);
                case 3 -> new RoomInput.EphemeralReceived(OTHER, said);
                case 4 -> new RoomInput.Near(OTHER, said.isEmpty());
                case 5 -> new RoomInput.Took(OTHER);
                case 6 -> new RoomInput.Rested();
                default -> new RoomInput.Left(1);
            };
            env.give(one, choice >> 3);
            room.shown().values().forEach(Json::parse);
        }
        env.give(new RoomInput.Left(0), 0);
        env.give(new RoomInput.Left(1), 601);
        assertThat(room.shown()).isEmpty();
    }

    private static void signalling(byte[] input) {
        SignalMachine machine = new SignalMachine(3);
        ScriptEnv<SignalOutput> env = new ScriptEnv<>(1) {
            @Override
            public void out(SignalOutput output) {
                if (output instanceof SignalOutput.Send send) {
                    Json.parse(send.text());
                }
            }
        };
        Bytes.wrap(input).text().lines().forEach(line -> {
            machine.handle(new SignalInput.Said(1, line), env);
            machine.handle(new SignalInput.Heard("r", line), env);
        });
        assertThat(machine.rooms()).isLessThanOrEqualTo(3);
        machine.handle(new SignalInput.Left(1), env);
        assertThat(machine.rooms()).isZero();
    }
}
