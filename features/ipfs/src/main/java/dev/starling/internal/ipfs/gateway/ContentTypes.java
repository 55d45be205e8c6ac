package dev.starling.internal.ipfs.gateway;

import dev.starling.internal.http.ByteRange;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Chooses the media type of a file from its name, or else from its first bytes. The signatures are those of the WHATWG MIME Sniffing
 * Standard, with additions for the formats that are common in IPFS.
 *
 * <p>The gateway sends {@code nosniff}, and much content in IPFS has no name, so the type must often come from the first bytes.
 *
 * <p>Apache Tika would add 1.4 MB to every application, starts slowly, and takes JSON without a name for plain text. The JDK's table lacks
 * {@code .mjs} and {@code .heic}, and depends on the machine's configuration.
 */
final class ContentTypes {
    /** The number of bytes that {@link #ofContent} examines. */
    static final int SNIFFED_BYTES_MAX = 8192;

    static final String HTML = "text/html; charset=utf-8";
    static final String TEXT = "text/plain; charset=utf-8";

    /** This many bytes are enough for all signatures. Only text and archives need more. */
    private static final int SIGNATURE_BYTES = 512;

    private static final String ZIP = "application/zip";
    private static final String BINARY = "application/octet-stream";

    /** Each line is a type and its extensions. HTML and XML declare their own encoding. */
    private static final String TABLE = """
            text/html html htm
            text/css;charset=utf-8 css
            text/javascript;charset=utf-8 js mjs cjs
            text/plain;charset=utf-8 txt log
            text/markdown;charset=utf-8 md
            text/csv;charset=utf-8 csv
            text/vtt vtt
            text/calendar ics
            text/tab-separated-values;charset=utf-8 tsv
            application/ld+json jsonld
            application/geo+json geojson
            application/cbor cbor
            application/dash+xml mpd
            application/rtf rtf
            application/msword doc
            application/vnd.ms-excel xls
            application/vnd.ms-powerpoint ppt
            application/vnd.openxmlformats-officedocument.wordprocessingml.document docx
            application/vnd.openxmlformats-officedocument.spreadsheetml.sheet xlsx
            application/vnd.openxmlformats-officedocument.presentationml.presentation pptx
            application/vnd.oasis.opendocument.text odt
            application/vnd.oasis.opendocument.spreadsheet ods
            application/vnd.oasis.opendocument.presentation odp
            application/vnd.oasis.opendocument.graphics odg
            application/vnd.android.package-archive apk
            application/java-archive jar war
            application/vnd.comicbook+zip cbz
            application/vnd.google-earth.kmz kmz
            application/x-bittorrent torrent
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
            application/x-bzip2 bz2
            application/x-xz xz
            application/zstd zst
            application/x-7z-compressed 7z
            application/vnd.rar rar
            application/vnd.apple.mpegurl m3u8
            application/vnd.ipld.car car
            image/png png
            image/jpeg jpg jpeg
            image/gif gif
            image/webp webp
            image/avif avif
            image/apng apng
            image/heic heic
            image/heif heif
            image/jxl jxl
            image/tiff tif tiff
            image/bmp bmp
            image/svg+xml svg
            image/vnd.microsoft.icon ico
            audio/mpeg mp3
            audio/mp4 m4a m4b
            audio/aac aac
            audio/midi mid midi
            audio/x-matroska mka
            audio/ogg ogg oga opus
            audio/flac flac
            audio/wav wav
            video/mp4 mp4 m4v
            video/webm webm
            video/ogg ogv
            video/quicktime mov
            video/x-matroska mkv
            video/x-msvideo avi
            video/mpeg mpg mpeg
            video/3gpp 3gp
            video/iso.segment m4s
            model/gltf-binary glb
            model/gltf+json gltf
            model/vnd.usdz+zip usdz
            font/woff woff
            font/woff2 woff2
            font/ttf ttf
            font/otf otf
            font/collection ttc
            """;

    /** Each line is an extension or a type, and a pattern for the first bytes as ISO 8859-1. A format precedes its container. */
    private static final String SIGNATURE_TABLE = """
            png \\x89PNG\\r\\n
            jpg \\xff\\xd8\\xff
            gif GIF8[79]a
            webp RIFF....WEBP
            bmp BM....\\x00{4}
            ico \\x00\\x00[\\x01\\x02]\\x00[^\\x00]\\x00
            tif II\\*\\x00|MM\\x00\\*
            jxl \\xff\\x0a|\\x00\\x00\\x00\\x0cJXL\\x20
            avif \\x00...ftyp(avi[fs]|m[is]f1(....){1,6}?avi[fs])
            heic \\x00...ftyp(hei[cxms]|hev[cx])
            heif \\x00...ftypm[is]f1
            m4a \\x00...ftypM4[AB]\\x20
            mov \\x00...ftypqt\\x20\\x20
            3gp \\x00...ftyp3gp
            mp4 \\x00...ftyp(iso|mp4|avc1|dash|M4V|mmp4|MSNV|XAVC|f4v|cmf|(....){2,16}?mp4)
            mkv \\x1a\\x45\\xdf\\xa3.{0,40}matroska
            webm \\x1a\\x45\\xdf\\xa3
            avi RIFF....AVI\\x20
            wav RIFF....WAVE
            audio/aiff FORM....AIFF
            mid MThd\\x00\\x00\\x00\\x06
            mp3 ID3[\\x02-\\x04]|\\xff[\\xe2\\xe3\\xf2\\xf3\\xfa\\xfb]
            aac \\xff[\\xf1\\xf9]
            ogv OggS\\x00.{23}(\\x80theora|fishead)
            ogg OggS\\x00.{23}(\\x01vorbis|OpusHead|\\x7fFLAC)
            application/ogg OggS\\x00
            flac fLaC
            video/mp2t (G.{187}){2}G[\\x00-\\x1f\\x40-\\x5f][\\x00-\\x1f]
            m3u8 #EXTM3U
            glb glTF[\\x01\\x02]\\x00
            woff wOFF
            woff2 wOF2
            ttf \\x00\\x01\\x00\\x00\\x00
            otf OTTO\\x00
            ttc ttcf\\x00
            pdf %PDF-
            application/postscript %!PS-Adobe-
            rtf \\{\\\\rtf
            zip PK\\x03\\x04
            gz \\x1f\\x8b\\x08
            bz2 BZh[1-9]1AY
            xz \\xfd7zXZ\\x00
            zst \\x28\\xb5\\x2f\\xfd
            7z 7z\\xbc\\xaf\\x27\\x1c
            rar Rar!\\x1a\\x07
            tar .{257}ustar[\\x00\\x20]
            wasm \\x00asm
            text/plain;charset=utf-16 \\xfe\\xff|\\xff\\xfe
            """;

    /** OpenDocument and EPUB files begin with an uncompressed entry that holds their type. Only those types are believed. */
    private static final Pattern DECLARED_TYPE =
            Pattern.compile("(?s).{30}mimetype(application/(?:epub\\+zip|vnd\\.oasis\\.opendocument\\.[a-z-]{1,40}))");

    /** The name of an entry that identifies the format, in the entry's local header. */
    private static final Pattern ZIP_ENTRY =
            Pattern.compile("(?s)PK\\x03\\x04.{26}(word/|xl/|ppt/|AndroidManifest\\.xml|META-INF/MANIFEST\\.MF)");

    private static final Map<String, String> ZIP_FORMATS = Map.of(
            "word/",
            "docx",
            "xl/",
            "xlsx",
            "ppt/",
            "pptx",
            "AndroidManifest.xml",
            "apk",
            "META-INF/MANIFEST.MF",
            "jar");

    private record Signature(Pattern beginning, String type) {}

    private static final Map<String, String> BY_EXTENSION = new HashMap<>();

    static {
        for (String line : TABLE.lines().toList()) {
            List<String> words = List.of(line.split(" ", -1));
            words.subList(1, words.size())
                    .forEach(extension ->
                            BY_EXTENSION.put(extension, words.getFirst().replace(";", "; ")));
        }
    }

    private static final List<Signature> SIGNATURES = SIGNATURE_TABLE
            .lines()
            .map(line -> line.split(" ", 2))
            .map(words -> new Signature(
                    Pattern.compile(words[1], Pattern.DOTALL),
                    BY_EXTENSION.getOrDefault(words[0], words[0].replace(";", "; "))))
            .toList();

    private ContentTypes() {}

    static Optional<String> ofName(String name) {
        int dot = name.lastIndexOf('.');
        return Optional.ofNullable(
                dot < 0 ? null : BY_EXTENSION.get(name.substring(dot + 1).toLowerCase(Locale.ROOT)));
    }

    /** Finds the type of content of the given size. It reads little, because a later block may be unavailable. */
    static String sniff(Reply.Content content, long bytes) throws IOException {
        ByteArrayOutputStream beginning = new ByteArrayOutputStream();
        content.copy(new ByteRange(0, Math.min(bytes, SIGNATURE_BYTES)), beginning);
        String text = beginning.toString(StandardCharsets.ISO_8859_1);
        if (bytes > SIGNATURE_BYTES && (text.startsWith("PK") || TextSniffer.isStructured(text))) {
            content.copy(new ByteRange(SIGNATURE_BYTES, Math.min(bytes, SNIFFED_BYTES_MAX)), beginning);
        }
        return ofContent(beginning.toByteArray());
    }

    /** Returns the type of a file, given all of it or at least its first {@link #SNIFFED_BYTES_MAX} bytes. */
    static String ofContent(byte[] beginning) {
        String text =
                new String(beginning, 0, Math.min(beginning.length, SNIFFED_BYTES_MAX), StandardCharsets.ISO_8859_1);
        for (Signature signature : SIGNATURES) {
            if (signature.beginning().matcher(text).lookingAt()) {
                return signature.type().equals(ZIP) ? ofZip(text) : signature.type();
            }
        }
        return TextSniffer.typeOf(text, /* truncated= */ text.length() == SNIFFED_BYTES_MAX)
                .orElse(hasBinaryBytes(text) ? BINARY : TEXT);
    }

    private static boolean hasBinaryBytes(String text) {
        for (int index = 0; index < Math.min(text.length(), SIGNATURE_BYTES); index++) {
            char next = text.charAt(index);
            if (next < ' ' && "\t\n\f\r\033".indexOf(next) < 0) {
                return true;
            }
        }
        return false;
    }

    private static String ofZip(String text) {
        Matcher declared = DECLARED_TYPE.matcher(text);
        if (declared.lookingAt()) {
            return declared.group(1);
        }
        Matcher entry = ZIP_ENTRY.matcher(text);
        return entry.find() ? BY_EXTENSION.getOrDefault(ZIP_FORMATS.get(entry.group(1)), ZIP) : ZIP;
    }
}
