package dev.starling.cli.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.Refusal;
import dev.starling.core.IpAddress;
import dev.starling.testing.Eventually;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class NodeLogTest {
    private final List<String> lines = new CopyOnWriteArrayList<>();

    @Test
    void a_record_is_one_line_whatever_it_quotes() {
        List<String> fields = List.of("error", "a \"b\"\nc");
        assertThat(LogFormat.TEXT.line(Instant.EPOCH, LogLevel.WARN, "seed", "x\u001by", fields))
                .isEqualTo("1970-01-01T00:00:00.000Z WARN seed: x\\x1by error=\"a \\\"b\\\"\\nc\"");
        assertThat(LogFormat.JSON.line(Instant.EPOCH, LogLevel.WARN, "seed", "x", fields))
                .isEqualTo("{\"time\":\"1970-01-01T00:00:00.000Z\",\"level\":\"warn\",\"logger\":\"seed\","
                        + "\"message\":\"x\",\"error\":\"a \\\"b\\\"\\nc\"}");
    }

    @Test
    void the_records_of_the_library_follow_the_current_level() {
        System.Logger library = System.getLogger("dev.starling.relay");
        try (NodeLog log = NodeLog.start(lines::add, LogLevel.INFO, LogFormat.TEXT)) {
            library.log(System.Logger.Level.DEBUG, "hidden");
            log.configure(LogLevel.DEBUG, LogFormat.TEXT);
            library.log(System.Logger.Level.DEBUG, "shown {0}", "now");
        }
        assertThat(lines).singleElement().asString().endsWith(" DEBUG relay: shown now");
    }

    @Test
    void a_disabled_log_passes_on_only_the_messages_of_warnings() {
        NodeLog log = NodeLog.disabled(lines::add);
        log.log(LogLevel.INFO, "seed", "listening");
        log.log(LogLevel.WARN, "seed", "a warning");
        assertThat(lines).containsExactly("a warning");
    }

    @Test
    void a_stalled_output_blocks_no_caller_and_the_loss_is_reported() {
        CompletableFuture<Void> readable = new CompletableFuture<>();
        try (NodeLog log = NodeLog.start(
                line -> {
                    readable.join();
                    if (line.contains("dropped")) {
                        lines.add(line);
                    }
                },
                LogLevel.INFO,
                LogFormat.TEXT)) {
            while (log.dropped() < 3) {
                log.log(LogLevel.INFO, "seed", "record");
            }
            readable.complete(null);
            Eventually.holds(() -> !lines.isEmpty());
        }
        assertThat(lines.getFirst()).endsWith("count=3");
    }

    @Test
    void a_flood_of_refusals_is_summarized_and_hides_no_other_reason() {
        Optional<IpAddress> client = Optional.of(IpAddress.parse("192.0.2.7"));
        try (NodeLog log = NodeLog.start(lines::add, LogLevel.INFO, LogFormat.TEXT)) {
            RefusalLog refusals = new RefusalLog(log);
            for (int i = 0; i < 100; i++) {
                refusals.accept(new Refusal("transit", "connection", Refusal.FULL, client, Optional.empty()));
            }
            refusals.accept(new Refusal("transit", "connection", Refusal.NOT_ALLOWED, client, Optional.empty()));
            refusals.endInterval();
            refusals.accept(new Refusal("transit", "connection", Refusal.FULL, client, Optional.empty()));
        }
        assertThat(lines).hasSize(RefusalLog.LINES_PER_INTERVAL + 3);
        assertThat(lines.get(5)).endsWith("request=connection reason=not-allowed address=192.0.2.7");
        assertThat(lines.get(6)).endsWith("omitted further refusals reason=full count=95");
    }
}
