package dev.starling.net.ipfs;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Chooses the media type of a file from its name, or else from its first bytes. */
final class ContentTypes {
    /** The number of bytes that {@link #ofContent} examines. */
    static final int SNIFFED_BYTES = 512;

    static final String HTML = "text/html; charset=utf-8";
    static final String TEXT = "text/plain; charset=utf-8";

    /** Each line is a type and its extensions. HTML and XML declare their own encoding. */
    private static final String TABLE = """
            text/html html htm
            text/css;charset=utf-8 css
            text/javascript;charset=utf-8 js mjs
            text/plain;charset=utf-8 txt log
            text/markdown;charset=utf-8 md
            text/csv;charset=utf-8 csv
            text/vtt vtt
            application/json json map
            application/manifest+json webmanifest
            application/xml xml
            application/xhtml+xml xhtml
            application/atom+xml atom
            application/rss+xml rss
            application/wasm wasm
            application/pdf pdf
            application/epub+zip epub
            application/zip zip
            application/gzip gz tgz
            application/x-tar tar
            application/vnd.apple.mpegurl m3u8
            application/vnd.ipld.car car
            image/png png
            image/jpeg jpg jpeg
            image/gif gif
            image/webp webp
            image/avif avif
            image/bmp bmp
            image/svg+xml svg
            image/vnd.microsoft.icon ico
            audio/mpeg mp3
            audio/mp4 m4a
            audio/ogg ogg oga opus
            audio/flac flac
            audio/wav wav
            video/mp4 mp4 m4v
            video/webm webm
            video/ogg ogv
            video/quicktime mov
            video/x-matroska mkv
            font/woff woff
            font/woff2 woff2
            font/ttf ttf
            font/otf otf
            """;

    private record Signature(Pattern beginning, String type) {
        Signature(String beginning, String type) {
            this(Pattern.compile(beginning, Pattern.DOTALL), type);
        }
    }

    /** The patterns apply to the bytes as ISO 8859-1. */
    private static final List<Signature> SIGNATURES = List.of(
            new Signature(
                    "(?i)(\\xef\\xbb\\xbf)?\\s*<(!doctype html|html|head|body|script|h1|div|p|title)[\\s>]",
                    "text/html"),
            new Signature("\\s*(<\\?xml[^>]*>\\s*)?(<![^>]*>\\s*)*<svg[\\s>]", "image/svg+xml"),
            new Signature("\\s*<\\?xml", "application/xml"),
            new Signature("\\x89PNG\\r\\n", "image/png"),
            new Signature("\\xff\\xd8\\xff", "image/jpeg"),
            new Signature("GIF8[79]a", "image/gif"),
            new Signature("RIFF....WEBP", "image/webp"),
            new Signature("RIFF....WAVE", "audio/wav"),
            new Signature("....ftypavif", "image/avif"),
            new Signature("....ftyp", "video/mp4"),
            new Signature("\\x1a\\x45\\xdf\\xa3", "video/webm"),
            new Signature("ID3[\\x02-\\x04]", "audio/mpeg"),
            new Signature("OggS\\x00", "application/ogg"),
            new Signature("fLaC", "audio/flac"),
            new Signature("%PDF-", "application/pdf"),
            new Signature("PK\\x03\\x04", "application/zip"),
            new Signature("\\x1f\\x8b\\x08", "application/gzip"),
            new Signature("\\x00asm", "application/wasm"),
            new Signature("[^\\x00-\\x08\\x0b\\x0e-\\x1a\\x1c-\\x1f]*+\\z", TEXT));

    private static final Map<String, String> BY_EXTENSION = new HashMap<>();

    static {
        TABLE.lines()
                .map(line -> List.of(line.split(" ")))
                .forEach(words -> words.subList(1, words.size())
                        .forEach(extension ->
                                BY_EXTENSION.put(extension, words.getFirst().replace(";", "; "))));
    }

    private ContentTypes() {}

    static Optional<String> ofName(String name) {
        int dot = name.lastIndexOf('.');
        return Optional.ofNullable(
                dot < 0 ? null : BY_EXTENSION.get(name.substring(dot + 1).toLowerCase(Locale.ROOT)));
    }

    static String ofContent(byte[] beginning) {
        String text = new String(beginning, StandardCharsets.ISO_8859_1);
        return SIGNATURES.stream()
                .filter(signature -> signature.beginning().matcher(text).lookingAt())
                .map(Signature::type)
                .findFirst()
                .orElse("application/octet-stream");
    }
}
