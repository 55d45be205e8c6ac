package dev.starling.inspector;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The recording in a written page, with the application's entries as readable lines. */
record WrittenRun(String html, JsonNode json) {
    private static final String START = "id=\"run\">";

    static WrittenRun of(Inspector inspector, Path folder) throws IOException {
        Path file = folder.resolve("pages/run.html");
        inspector.write(file);
        String html = Files.readString(file);
        int start = html.indexOf(START) + START.length();
        return new WrittenRun(
                html, JsonMapper.shared().readTree(html.substring(start, html.indexOf("</script>", start))));
    }

    List<String> rows(String table, Function<JsonNode, String> format) {
        return json.path(table)
                .valueStream()
                .map(format)
                .filter(line -> !line.isEmpty())
                .toList();
    }

    String lane(JsonNode index) {
        return index.asInt() < 0
                ? "-"
                : json.get("lanes").get(index.asInt()).get(0).asString();
    }

    private boolean isBackground(JsonNode kind) {
        return json.get("kinds").get(kind.asInt()).get(1).asBoolean();
    }

    /** Returns the messages that have data. */
    List<String> messages() {
        return rows(
                "messages",
                row -> isBackground(row.get(4)) || row.get(6).asLong() == 0
                        ? ""
                        : String.format(
                                        "%s>%s %s %s",
                                        lane(row.get(2)),
                                        lane(row.get(3)),
                                        List.of("sent", "received", "lost", "one-sided")
                                                .get(row.get(5).asInt()),
                                        row.get(7).asString())
                                .strip());
    }

    List<String> notes() {
        return rows(
                "notes",
                row -> lane(row.get(1)) + " " + row.get(2).asString() + " "
                        + row.get(3).asString());
    }

    /** Returns each span after its ancestors. */
    List<String> spans() {
        return rows("spans", row -> isBackground(row.get(6)) ? "" : path(row));
    }

    private String path(JsonNode span) {
        String parents = json.get("spans")
                .valueStream()
                .filter(each -> each.get(2).equals(span.get(3)))
                .map(parent -> path(parent) + " / ")
                .findFirst()
                .orElse("");
        return parents + lane(span.get(4)) + " " + span.get(7).asString();
    }
}
