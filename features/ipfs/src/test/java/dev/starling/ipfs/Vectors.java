package dev.starling.ipfs;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The inputs whose CIDs are in {@code kubo-cids.csv}. Each page of 4,096 bytes repeats a hash of the file's label and the page's number. */
final class Vectors {
    private static final int CHUNK = 256 << 10;
    private static final int MIB = 1 << 20;
    private static final int PAGE = 4096;

    /** An entry, which gets its content from its path. */
    private interface Entry extends Function<String, Source> {}

    private Vectors() {}

    static Source named(String name) {
        return (name.startsWith("file-") ? file(name) : other(name)).apply(name);
    }

    private static Entry file(String name) {
        return switch (name) {
            case "file-empty" -> data(0);
            case "file-hello" -> text("hello world");
            case "file-128" -> data(128);
            case "file-256k-less" -> data(CHUNK - 1);
            case "file-256k" -> data(CHUNK);
            case "file-256k-more" -> data(CHUNK + 1);
            case "file-1m-less" -> data(MIB - 1);
            case "file-1m" -> data(MIB);
            case "file-1m-more" -> data(MIB + 1);
            case "file-174-chunks" -> data(174L * CHUNK);
            case "file-174-chunks-more" -> data(174L * CHUNK + 1);
            case "file-348-chunks-more" -> data(348L * CHUNK + 1);
            case "file-1024-chunks" -> data(1024L * MIB);
            case "file-1024-chunks-more" -> data(1024L * MIB + 1);
            case "file-zeros" -> path -> Source.file(new byte[5 * MIB + 7]);
            default -> throw new IllegalArgumentException(name);
        };
    }

    private static Entry other(String name) {
        Entry same = path -> pages("same", CHUNK + 9);
        return switch (name) {
            case "symlink" -> link("some/where");
            case "dir-empty" -> folder(Map.of());
            case "dir-one" -> folder(Map.of("hello.txt", text("hello world")));
            case "dir-nested" ->
                folder(Map.of(
                        "a",
                                folder(Map.of(
                                        "one",
                                        data(1),
                                        "b",
                                        folder(Map.of(
                                                "c",
                                                folder(Map.of("big", data(MIB + CHUNK + 3))),
                                                "empty-file",
                                                data(0))))),
                        "empty-dir", folder(Map.of()),
                        "index.html", text("<!doctype html><title>x</title>\n")));
            case "dir-order" -> each(data(3), "b", "B", "a", "a.b", "a-b", "a b", "ab", "10", "9", "_", "~", "%41");
            case "dir-unicode" ->
                each(
                        data(5),
                        "caf\u00e9",
                        "cafe\u0301",
                        "\uff5e",
                        "\ud83d\udc26",
                        "\u65e5\u672c\u8a9e",
                        "\u05d0\u05d1",
                        "z");
            case "dir-symlinks" ->
                folder(Map.of(
                        "file", data(10),
                        "sub", folder(Map.of("up", link("../file"))),
                        "to-file", link("file"),
                        "to-dir", link("sub"),
                        "dangling", link("no/such/entry")));
            case "dir-duplicates" -> each(each(same, "p", "q"), "x", "y");
            case "dir-deep" ->
                Stream.iterate(each(data(9), "end"), inner -> each(inner, "d"))
                        .skip(100)
                        .findFirst()
                        .orElseThrow();
            case "dir-v0-threshold" -> numbered(4096, 30, 1, "", Map.of());
            case "dir-v0-threshold-more" -> numbered(4095, 30, 1, "", Map.of("x".repeat(31), data(1)));
            case "dir-v1-threshold" -> numbered(4095, 20, 1, "", Map.of("x".repeat(16), data(1)));
            case "dir-v1-threshold-more" -> numbered(4095, 20, 1, "", Map.of("x".repeat(17), data(1)));
            case "dir-sharded" -> numbered(10_000, 8, 20, "f", Map.of());
            case "dir-sharded-mixed" ->
                folder(Map.of(
                        "readme", data(100),
                        "many",
                                numbered(
                                        1200,
                                        200,
                                        2,
                                        "\u00fc",
                                        Map.of(
                                                "sub",
                                                each(data(CHUNK + 1), "x"),
                                                "empty",
                                                folder(Map.of()),
                                                "link",
                                                link("sub")))));
            default -> throw new IllegalArgumentException(name);
        };
    }

    private static Entry data(long bytes) {
        return path -> pages(path, bytes);
    }

    private static Entry text(String content) {
        return path -> Source.file(Bytes.utf8(content).toArray());
    }

    private static Entry link(String target) {
        return path -> new Source.Symlink(Bytes.utf8(target));
    }

    private static Entry folder(Map<String, Entry> entries) {
        return path -> Source.directory(entries.keySet().stream()
                .collect(
                        Collectors.toMap(name -> name, name -> entries.get(name).apply(path + "/" + name))));
    }

    private static Entry each(Entry entry, String... names) {
        return folder(Arrays.stream(names).collect(Collectors.toMap(name -> name, name -> entry)));
    }

    private static Entry numbered(int count, int width, int bytes, String prefix, Map<String, Entry> more) {
        Map<String, Entry> entries = new HashMap<>(more);
        for (int number = 0; number < count; number++) {
            String digits = Integer.toString(number);
            entries.put(prefix + "0".repeat(width - prefix.length() - digits.length()) + digits, data(bytes));
        }
        return folder(entries);
    }

    private static Source.File pages(String label, long size) {
        return new Source.File() {
            @Override
            public String name() {
                return label;
            }

            @Override
            public long bytes() {
                return size;
            }

            // The importer reads from the beginning of a page.
            @Override
            public void read(long offset, ByteBuffer into) {
                for (long page = offset / PAGE; into.hasRemaining(); page++) {
                    byte[] hash = Hashes.sha256(
                            Bytes.utf8("starling-ipfs-1/" + label + "/" + page).backingArray());
                    for (int at = 0; at < PAGE && into.hasRemaining(); at += hash.length) {
                        into.put(hash, 0, Math.min(hash.length, into.remaining()));
                    }
                }
            }
        };
    }
}
