package dev.starling.study.testbed;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.frame.VisibleEscapes;
import dev.starling.testbed.web.Remote;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * {@code starling testbed snapshot} and {@code trace}, which query a testbed in another process through its web API.
 */
final class TestbedRemote {
    private static final int INDENTS_MAX = 40;
    private static final JsonMapper JSON = new JsonMapper();

    private final Console console;
    /** An HTTP request to the testbed. */
    private interface Request {
        Remote.Answer ask() throws IOException;
    }

    private final Remote remote;

    /**
     * Creates a client.
     *
     * @param address the page's URL, or empty for this user's latest testbed
     * @throws IllegalArgumentException if the URL is invalid
     */
    TestbedRemote(Console console, String address) {
        this.console = console;
        String known = address.isEmpty()
                ? PageUrlFile.read()
                        .orElseThrow(() -> new CommandFailed(
                                "none of your testbeds is running with a web page; start one with: starling testbed"))
                : address;
        remote = Remote.of(known);
    }

    /** Takes a snapshot and prints the result. */
    int snapshot(String peer) {
        JsonNode answer = ask(() -> remote.control(("snapshot " + peer).strip()));
        if (!answer.path("ok").asBoolean(false)) {
            throw new CommandFailed(answer.path("text").asString("the testbed refused the request"));
        }
        JsonNode fields = answer.path("fields");
        print("snapshot", fields, answer.path("text").asString(""));
        boolean right = fields.path("consistent").asBoolean(false)
                && fields.path("conserved").asBoolean(false)
                && fields.path("processes").asInt(0) == fields.path("peers").asInt(-1);
        return right ? ExitCode.DONE : ExitCode.FAILED;
    }

    /** Lists the traces. */
    int traces() {
        JsonNode all = ask(remote::traces);
        for (JsonNode row : all.path("traces")) {
            TraceEvent trace = new TraceEvent(
                    row.path(0).asString(""),
                    row.path(1).asString(""),
                    row.path(2).asLong(0),
                    row.path(3).asLong(0),
                    row.path(4).asInt(0),
                    row.path(5).asInt(0));
            console.result(
                    () -> trace,
                    () -> TerminalText.inline(String.format(
                            Locale.ROOT,
                            "%s  %-20s %4d spans %4d peers  %10.3f ms",
                            trace.id(),
                            row.path(6).asString(trace.name()),
                            trace.spans(),
                            trace.peers(),
                            trace.durationNs() / 1e6)));
        }
        return ExitCode.DONE;
    }

    /** Prints the spans of one trace as a tree. */
    int trace(String id) {
        if (!id.matches("[0-9a-zA-Z-]{1,64}")) {
            throw new CommandFailed("\"" + id + "\" is not a valid trace id; starling testbed trace lists them");
        }
        List<JsonNode> spans = new ArrayList<>();
        ask(() -> remote.trace(id)).path("spans").forEach(spans::add);
        spans.sort(Comparator.comparingLong(span -> span.path("startNs").asLong(0)));
        long beginNs = spans.isEmpty() ? 0 : spans.getFirst().path("startNs").asLong(0);
        for (JsonNode root : spans) {
            String parent = root.path("parent").asString("");
            if (spans.stream().noneMatch(span -> span.path("id").asString("").equals(parent))) {
                tree(root, spans, beginNs, 0);
            }
        }
        return ExitCode.DONE;
    }

    private void tree(JsonNode span, List<JsonNode> all, long beginNs, int depth) {
        print(
                "span",
                span,
                String.format(
                        Locale.ROOT,
                        "%10.3f ms %10.3f ms  %s%s @%d",
                        (span.path("startNs").asLong(0) - beginNs) / 1e6,
                        span.path("durationNs").asDouble(0) / 1e6,
                        indent(depth),
                        span.path("name").asString(""),
                        span.path("peer").asInt(0)));
        for (JsonNode each : all) {
            if (depth < 1000
                    && each.path("parent").asString("").equals(span.path("id").asString("-"))) {
                tree(each, all, beginNs, depth + 1);
            }
        }
    }

    /** Returns the indentation, with the depth as a number if it would be too wide. */
    private static String indent(int depth) {
        return "  ".repeat(Math.min(depth, INDENTS_MAX)) + (depth > INDENTS_MAX ? "[" + depth + " deep] " : "");
    }

    /** Prints an object of the other process as an event, whatever keys it has. */
    private void print(String event, JsonNode node, String text) {
        if (console.json()) {
            ObjectNode line = JSON.createObjectNode().put("event", event);
            node.properties().forEach(field -> line.set(field.getKey(), field.getValue()));
            console.out().lineNow(VisibleEscapes.in(line.toString()));
        } else {
            console.out().lineNow(TerminalText.inline(text));
        }
    }

    private JsonNode ask(Request request) {
        Remote.Answer answer;
        try {
            answer = request.ask();
        } catch (IOException e) {
            throw new CommandFailed("the testbed at " + remote
                    + " does not answer; check that it is still running, or name another with --page");
        }
        JsonNode node;
        try {
            node = JSON.readTree(answer.json());
        } catch (JacksonException e) {
            throw new CommandFailed("the testbed at " + remote + " answers with HTTP status " + answer.status()
                    + " and no JSON; check the address in --page");
        }
        if (answer.status() != 200) {
            throw new CommandFailed("the testbed reports: " + node.path("error").asString("status " + answer.status()));
        }
        return node;
    }

    record TraceEvent(String id, String name, long startNs, long durationNs, int spans, int peers)
            implements JsonEvent {}
}
