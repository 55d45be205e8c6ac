import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** A module or a type in an API listing: a header line and the indented entries below it, by key. */
record Section(Entry header, SortedMap<String, Entry> entries) {
    Section(Entry header) {
        this(header, new TreeMap<>());
    }

    static List<Section> read(Path listing) throws IOException {
        List<Section> sections = new ArrayList<>();
        for (String line : Files.readAllLines(listing)) {
            if (line.startsWith(" ")) {
                sections.getLast().add(Entry.parse(line));
            } else {
                sections.add(new Section(Entry.parse(line)));
            }
        }
        return sections;
    }

    void add(Entry entry) {
        entries.put(entry.key(), entry);
    }

    void print(PrintStream out) {
        out.println(header.line());
        entries.values().forEach(entry -> out.println("  " + entry.line()));
    }
}
