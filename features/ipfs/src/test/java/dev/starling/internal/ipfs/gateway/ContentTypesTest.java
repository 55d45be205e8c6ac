package dev.starling.internal.ipfs.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;

class ContentTypesTest {
    private static final String WORD = "application/vnd.openxmlformats-officedocument.wordprocessingml.document";

    /** Checks that a whole response and a HEAD or range response agree. */
    private static String typeOf(String content) throws IOException {
        byte[] bytes = content.getBytes(ISO_8859_1);
        String type = ContentTypes.ofContent(bytes);
        assertThat(ContentTypes.sniff(
                        (range, out) -> out.write(bytes, (int) range.from(), (int) range.length()), bytes.length))
                .isEqualTo(type);
        return type;
    }

    private static void assertTypes(Map<String, String> expected) throws IOException {
        for (Map.Entry<String, String> one : expected.entrySet()) {
            assertThat(typeOf(one.getKey())).as(one.getKey()).isEqualTo(one.getValue());
        }
    }

    @Test
    void markup_is_recognized_behind_its_prologue() throws IOException {
        String entities = "<!ENTITY a \"b\">\n".repeat(100);
        assertTypes(Map.of(
                "<?xml version=\"1.0\"?>\n<!-- a > b -->\n<!DOCTYPE svg [\n" + entities + "]>\n<svg/>",
                "image/svg+xml",
                "<!-- drawn --><svg>",
                "image/svg+xml",
                "<!-- saved page -->\n<!DOCTYPE html><html><svg>",
                "text/html",
                "\u00ef\u00bb\u00bf\n<TABLE>",
                "text/html",
                "<?xml version=\"1.0\"?><rss version=\"2.0\">",
                "application/rss+xml",
                "<?xml version=\"1.0\"?><html xmlns=\"http://www.w3.org/1999/xhtml\">",
                "application/xhtml+xml",
                "<?xml version=\"1.0\"?><title>",
                "application/xml",
                "<alice> hello",
                ContentTypes.TEXT));
    }

    @Test
    void json_is_recognized_at_any_length_but_other_text_with_brackets_is_not() throws IOException {
        assertTypes(Map.of(
                "{\"name\":\"a\\\"\",\"n\":[-1.5e3,true,null]}\n",
                "application/json",
                "{\"image\":\"" + "a\\n".repeat(10_000) + "\"}",
                "application/json",
                "[" + "false,".repeat(10_000) + "1]",
                "application/json",
                "[section]\nkey=1",
                ContentTypes.TEXT,
                "[1] A footnote",
                ContentTypes.TEXT,
                "{\"unfinished\":",
                ContentTypes.TEXT));
    }

    @Test
    void a_format_is_not_labelled_with_the_type_of_its_container() throws IOException {
        ByteArrayOutputStream letter = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(letter)) {
            zip.putNextEntry(new ZipEntry("[Content_Types].xml"));
            zip.putNextEntry(new ZipEntry("word/document.xml"));
        }
        String zipHeader = "PK\3\4" + "\0".repeat(26);
        assertTypes(Map.of(
                letter.toString(ISO_8859_1),
                WORD,
                zipHeader + "mimetypeapplication/epub+zipPK",
                "application/epub+zip",
                zipHeader + "mimetypetext/html",
                "application/zip",
                "\0\0\0\30ftypheic\0\0\0\0mif1heic",
                "image/heic",
                "\0\0\0\30ftypmif1\0\0\0\0mif1avif",
                "image/avif",
                "\0\0\0\30ftypisom\0\0\0\0",
                "video/mp4",
                "\0\0\0\30ftypM4A \0\0\0\0",
                "audio/mp4",
                "\0\0\0\30ftypcrx \0\0\0\0",
                "application/octet-stream",
                "\32E\u00df\u00a3\u00a3B\u0082\u0088matroska",
                "video/x-matroska",
                "OggS\0" + "\0".repeat(23) + "OpusHead",
                "audio/ogg"));
    }

    @Test
    void a_compatible_brand_identifies_mp4() throws IOException {
        assertTypes(Map.of("\0\0\0\34ftypdby1\0\0\0\0dby1isommp42", "video/mp4"));
    }

    @Test
    void an_extension_decides_in_any_case() {
        assertThat(ContentTypes.ofName("letter.DOCX")).contains(WORD);
        assertThat(ContentTypes.ofName("photo.heic")).contains("image/heic");
        assertThat(ContentTypes.ofName("README")).isEmpty();
    }
}
