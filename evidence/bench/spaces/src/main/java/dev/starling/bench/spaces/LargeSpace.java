package dev.starling.bench.spaces;

import static dev.starling.bench.spaces.Subject.require;

import dev.starling.documents.OpenDocument;
import dev.starling.net.RealWorld;
import dev.starling.peer.Peer;
import dev.starling.peer.World;
import dev.starling.spaces.Blob;
import dev.starling.spaces.Role;
import dev.starling.spaces.Space;
import dev.starling.spaces.Spaces;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.nio.channels.Channels;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Either the device that holds a large space with all its documents open and all its files, or its guests, one after the other. */
final class LargeSpace implements Subject {
    private static final int FILE_BYTES = 1000;

    private final Map<String, OpenDocument> documents = new HashMap<>();
    private @Nullable Device device;

    @Override
    public Map<String, ?> execute(String command, JsonNode arguments) throws IOException {
        switch (command) {
            case "create" -> {
                Space space = spaces().create("Benchmark", "Founder");
                int guests = arguments.required("devices").asInt() - 1;
                return Map.of(
                        "invitation",
                        space.invite("Guest", Role.WRITER, terms -> terms.uses(guests))
                                .link());
            }
            case "count" -> {
                return count();
            }
            case "heap" -> {
                ManagementFactory.getMemoryMXBean().gc();
                return Map.of(
                        "bytes",
                        ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
            }
            case "open" -> {
                device = new Device(arguments);
                var _ = spaces();
            }
            case "visit" -> visit(arguments);
            case "addFiles" -> addFiles(arguments);
            case "close" -> Objects.requireNonNull(device).close();
            default -> throw new IllegalArgumentException("unknown command: " + command);
        }
        return Map.of();
    }

    /** Writes the titles of one guest's share of the documents. Guests are numbered from 1. */
    static void writeTitles(Space space, int guest, int devices, int documents) {
        for (int number = guest - 1; number < documents; number += devices - 1) {
            String name = nameOf(number);
            space.document(name).edit(document -> document.text("title").insert(0, name));
        }
    }

    private static void visit(JsonNode arguments) {
        try (World world = RealWorld.open()) {
            for (int guest = arguments.required("first").asInt();
                    guest < arguments.required("end").asInt();
                    guest++) {
                try (Peer peer = world.peer(options -> options.srp(false))) {
                    Space space = Spaces.on(peer)
                            .join(arguments.required("invitation").asString(), TIMEOUT);
                    writeTitles(
                            space,
                            guest,
                            arguments.required("devices").asInt(),
                            arguments.required("documents").asInt());
                    require(space.awaitSynced(TIMEOUT), "a guest's changes have not arrived");
                }
            }
        }
    }

    private void addFiles(JsonNode arguments) {
        Space space = spaces().list().getFirst();
        for (int number = arguments.required("first").asInt();
                number < arguments.required("end").asInt();
                number++) {
            String key = Integer.toString(number);
            String reference = space.blobs().add(contentOf(number)).reference();
            documents
                    .computeIfAbsent(
                            nameOf(number % arguments.required("documents").asInt()), space::document)
                    .edit(document -> document.map("files").set(key, reference));
        }
        require(space.receipt().await(progress -> progress.saved(), TIMEOUT), "the files are not stored");
    }

    /** Counts the devices, the documents with their titles, and the files that are here with their content. */
    private Map<String, ?> count() throws IOException {
        Space space = spaces().list().getFirst();
        int titles = 0;
        int files = 0;
        for (String name : space.documents()) {
            OpenDocument open = documents.computeIfAbsent(name, space::document);
            titles +=
                    open.withLock(document -> document.text("title").toString()).equals(name) ? 1 : 0;
            for (var entry :
                    open.withLock(document -> document.map("files").toMap()).entrySet()) {
                Blob file = space.blobs().get(String.valueOf(entry.getValue()));
                require(file.isLocal(), "the file " + entry.getKey() + " is missing");
                try (InputStream in = Channels.newInputStream(file.open())) {
                    files += Arrays.equals(in.readAllBytes(), contentOf(Integer.parseInt(entry.getKey()))) ? 1 : 0;
                }
            }
        }
        return Map.of("devices", space.members().size(), "documents", titles, "files", files);
    }

    private static String nameOf(int document) {
        return "document " + document;
    }

    private static byte[] contentOf(int file) {
        byte[] content = new byte[FILE_BYTES];
        new SplittableRandom(file).nextBytes(content);
        return content;
    }

    private Spaces spaces() {
        return Spaces.on(Objects.requireNonNull(device, "no folder is open").peer());
    }
}
