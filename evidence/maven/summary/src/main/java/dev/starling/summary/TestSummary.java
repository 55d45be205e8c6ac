package dev.starling.summary;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;
import org.jspecify.annotations.NullMarked;

/** Prints the test counts of each module and their totals, from the reports that Surefire has written in this build. */
@NullMarked
public final class TestSummary {
    private TestSummary() {}

    /** Takes the repository and the start time of the build. */
    public static void main(String[] arguments) throws IOException, XMLStreamException {
        Path repository = Path.of(arguments[0]);
        Instant start = Instant.parse(arguments[1]);
        Map<String, Integer> totals = new HashMap<>();
        Matcher module =
                Pattern.compile("<module>(.*)</module>").matcher(Files.readString(repository.resolve("pom.xml")));
        while (module.find()) {
            Map<String, Integer> counts =
                    countElements(repository.resolve(module.group(1) + "/target/surefire-reports"), start);
            if (!counts.isEmpty()) {
                System.out.printf("%-30s %s%n", module.group(1), describe(counts));
                counts.forEach((element, count) -> totals.merge(element, count, Integer::sum));
            }
        }
        if (!totals.isEmpty()) {
            long seconds = Duration.between(start, Instant.now()).toSeconds();
            System.out.printf(
                    Locale.ROOT, "%nAll modules were built and tested in %d s.%n%s%n", seconds, describe(totals));
        }
    }

    private static Map<String, Integer> countElements(Path folder, Instant start)
            throws IOException, XMLStreamException {
        Map<String, Integer> counts = new HashMap<>();
        if (Files.isDirectory(folder)) {
            try (DirectoryStream<Path> reports = Files.newDirectoryStream(folder, "TEST-*.xml")) {
                for (Path report : reports) {
                    if (Files.getLastModifiedTime(report).toInstant().isAfter(start)) {
                        addElements(report, counts);
                    }
                }
            }
        }
        return counts;
    }

    private static void addElements(Path report, Map<String, Integer> counts) throws IOException, XMLStreamException {
        try (InputStream in = Files.newInputStream(report)) {
            XMLStreamReader xml = XMLInputFactory.newDefaultFactory().createXMLStreamReader(in);
            while (xml.hasNext()) {
                if (xml.next() == XMLStreamReader.START_ELEMENT) {
                    counts.merge(xml.getLocalName(), 1, Integer::sum);
                }
            }
        }
    }

    private static String describe(Map<String, Integer> counts) {
        int failed = counts.getOrDefault("failure", 0) + counts.getOrDefault("error", 0);
        int skipped = counts.getOrDefault("skipped", 0);
        int passed = counts.getOrDefault("testcase", 0) - failed - skipped;
        return passed + " passed, " + failed + " failed, " + skipped + " skipped";
    }
}
