package dev.starling.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Paths, ports, targets and host names each have one parser, so that no option or table reinterprets a value that the others refuse. */
@NullMarked
final class ParsersTest {
    private static final String COMMANDS = "(apps|cli/commands|study/commands)/";

    /** Code that bypasses a parser. */
    enum Bypass {
        IDNA("HostNames", "", "\\bIDN\\.", "IDN.toASCII(name)", "HostNames"),
        // These get only IP addresses, the names of parsed addresses and URLs, or the library's bind addresses.
        LOOKUP(
                "HostNames",
                "",
                "InetAddress\\.get(All)?ByName\\((?!HostNames|\")",
                "InetAddress.getByName(host)",
                "TunnelAddress SystemResolver TcpConnector FreePort ListeningSocket"),
        HOST_AND_PORT("HostAndPort", COMMANDS, "lastIndexOf\\(':'\\)", "text.lastIndexOf(':')", ""),
        PORT("Ports", COMMANDS, "[<>=] 65_?535\\b|[<>]=? 65_?536\\b|parseInt\\(\\w*[pP]ort\\)", "port > 65_535", ""),
        PORT_OPTION(
                "PortConverter",
                COMMANDS,
                "(paramLabel = \"PORT\"|names = \"--([\\w-]+-)?port\")(?![^;]*PortConverter)",
                "names = \"--port\") int port;",
                ""),
        TARGET("TunnelAddress.parse", COMMANDS, "TunnelAddress\\.(tcp|udp|unix)\\(", "TunnelAddress.unix(path)", ""),
        // These get their paths from the launcher, from PATH or JAVA_HOME, or from the name of a local file.
        PATH(
                "HomeFolder.expand",
                COMMANDS,
                "\\bPath\\.of\\((?!\"|System\\.)|\\bPath::of|\\bPaths\\.get|new File\\((?!\\w+\\)\\.exists)",
                "Path.of(text)",
                "Starling ServiceCommand ServiceEnvironment ServiceInstaller CreateTorrentCommand");

        private final String parser;
        private final String folder;
        private final Pattern code;
        private final String example;
        private final String exempt;

        Bypass(String parser, String folder, String code, String example, String exempt) {
            this.parser = parser;
            this.folder = folder;
            this.code = Pattern.compile(code);
            this.example = example;
            this.exempt = exempt;
        }

        boolean appliesTo(String file) {
            return file.matches(folder + ".*")
                    && !file.startsWith("evidence")
                    && Arrays.stream(exempt.split(" "))
                            .noneMatch(name -> Path.of(file).endsWith(name + ".java"));
        }
    }

    private static final Map<String, String> SOURCES =
            Sources.main().stream().collect(Collectors.toMap(Sources::name, Sources::read));

    @ParameterizedTest
    @EnumSource
    void no_code_bypasses_the_shared_parser(Bypass bypass) {
        assertThat(bypass.example).containsPattern(bypass.code);
        assertThat(SOURCES.entrySet().stream()
                        .filter(file -> bypass.appliesTo(file.getKey())
                                && bypass.code.matcher(file.getValue()).find())
                        .map(Map.Entry::getKey))
                .as("files that must use %s", bypass.parser)
                .isEmpty();
    }
}
