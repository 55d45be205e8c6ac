package dev.starling.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The pages on protocols show code that an application could have. */
class ProtocolPagesTest {
    private static final String BEGIN = "```java\n";

    /** What the pages take for given. */
    private static final String FRAME = """
            import dev.starling.dht.*;
            import dev.starling.documents.*;
            import dev.starling.encoding.*;
            import dev.starling.net.*;
            import dev.starling.peer.*;
            import dev.starling.peer.protocol.*;
            import dev.starling.topics.*;
            import java.time.Duration;
            import java.util.*;

            class Page%d {
                static Peer peer;

                void shown(World world, Cid cid, PeerId PEER_ID) throws Exception {
                    %s
                }

                static void print(String text) {}
            }
            """;

    @TempDir
    private Path classes;

    @Test
    void every_java_example_compiles() throws IOException {
        List<Path> pages;
        try (Stream<Path> files = Files.list(Sources.repositoryFile("docs/protocol"))) {
            pages = files.sorted().toList();
        }
        int examples = 0;
        for (Path page : pages) {
            String text = Files.readString(page);
            for (int at = text.indexOf(BEGIN); at >= 0; at = text.indexOf(BEGIN, at + 1)) {
                String code = text.substring(at + BEGIN.length(), text.indexOf("```", at + BEGIN.length()));
                assertThat(problems(examples, code)).as("%s:\n%s", page, code).isEmpty();
                examples++;
            }
        }
        assertThat(examples).isPositive();
    }

    private String problems(int number, String code) {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        JavaFileObject source =
                new SimpleJavaFileObject(URI.create("string:///Page" + number + ".java"), JavaFileObject.Kind.SOURCE) {
                    @Override
                    public CharSequence getCharContent(boolean lenient) {
                        return FRAME.formatted(number, code);
                    }
                };
        StringWriter said = new StringWriter();
        boolean compiled = compiler.getTask(
                        said,
                        null,
                        null,
                        List.of("-proc:none", "-d", classes.toString(), "-cp", System.getProperty("java.class.path")),
                        null,
                        List.of(source))
                .call();
        return compiled ? "" : said.toString();
    }
}
