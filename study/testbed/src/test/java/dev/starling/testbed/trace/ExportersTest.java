package dev.starling.testbed.trace;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.opentelemetry.proto.collector.trace.v1.ExportTracePartialSuccess;
import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceRequest;
import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceResponse;
import io.opentelemetry.proto.trace.v1.ResourceSpans;
import io.opentelemetry.proto.trace.v1.Span;
import io.opentelemetry.proto.trace.v1.Status;
import java.io.IOException;
import java.io.Writer;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What arrives at the other side. */
class ExportersTest {
    private static final String TRACE = "01020304050607080000000000000005";

    private static ByteString bytes(String hex) {
        return ByteString.copyFrom(HexFormat.of().parseHex(hex));
    }

    @Test
    void an_otlp_collector_gets_every_span_with_its_peer_as_the_service() throws Exception {
        try (Receiver receiver = new Receiver(200)) {
            OtlpExporter exporter = new OtlpExporter(receiver.uri(), Map.of());
            exporter.accept(Spans.eventful());
            exporter.accept(Spans.span(5, 8, 7, "peer-2", 1));
            exporter.close();
            assertThat(exporter.dropped()).isZero();
            assertThat(receiver.posts).hasSize(1);
            assertThat(receiver.posts.getFirst().path()).isEqualTo("/v1/traces");
            assertThat(receiver.posts.getFirst().type()).isEqualTo("application/x-protobuf");
            ExportTraceServiceRequest request = ExportTraceServiceRequest.parseFrom(
                    receiver.posts.getFirst().body());
            Map<String, Span> byService = request.getResourceSpansList().stream()
                    .collect(Collectors.toMap(
                            ExportersTest::service,
                            each -> each.getScopeSpans(0).getSpans(0)));
            Span ping = byService.get("peer-1");
            assertThat(ping.getTraceId()).isEqualTo(bytes(TRACE));
            assertThat(ping.getSpanId()).isEqualTo(bytes("0000000000000007"));
            assertThat(ping.getParentSpanId()).isEqualTo(ByteString.EMPTY);
            assertThat(ping.getKind()).isEqualTo(Span.SpanKind.SPAN_KIND_CLIENT);
            assertThat(ping.getStartTimeUnixNano()).isEqualTo(Spans.T0);
            assertThat(ping.getEndTimeUnixNano()).isEqualTo(Spans.T0 + 3_000_000);
            assertThat(ping.getStatus().getCode()).isEqualTo(Status.StatusCode.STATUS_CODE_ERROR);
            assertThat(ping.getEvents(0).getName()).isEqualTo("dialed");
            assertThat(byService.get("peer-2").getParentSpanId()).isEqualTo(ping.getSpanId());
            assertThat(byService.get("peer-2").getFlags())
                    .as("sampled, and its parent is known to be at another peer")
                    .isEqualTo(0x301);
        }
    }

    private static String service(ResourceSpans spans) {
        return spans.getResource().getAttributesList().stream()
                .filter(attribute -> attribute.getKey().equals("service.name"))
                .map(attribute -> attribute.getValue().getStringValue())
                .findFirst()
                .orElseThrow();
    }

    @Test
    @Tag("system")
    void zipkin_gets_version_2_of_its_json() throws Exception {
        try (Receiver receiver = new Receiver(202)) {
            ZipkinExporter exporter = new ZipkinExporter(receiver.uri());
            exporter.accept(Spans.eventful());
            exporter.accept(Spans.span(5, 8, 7, "peer-2", 1));
            exporter.close();
            assertThat(exporter.dropped()).isZero();
            assertThat(receiver.posts).hasSize(1);
            assertThat(receiver.posts.getFirst().path()).isEqualTo("/api/v2/spans");
            assertThat(new String(receiver.posts.getFirst().body(), StandardCharsets.UTF_8))
                    .isEqualTo("[{\"traceId\":\"" + TRACE
                            + "\",\"id\":\"0000000000000007\",\"name\":\"PING\",\"kind\":\"CLIENT\","
                            + "\"timestamp\":1767225600000000,\"duration\":3000,"
                            + "\"localEndpoint\":{\"serviceName\":\"peer-1\"},\"tags\":{\"a\":\"b\"},"
                            + "\"annotations\":[{\"timestamp\":1767225600001000,\"value\":\"dialed: twice\"}]},"
                            + "{\"traceId\":\"" + TRACE
                            + "\",\"id\":\"0000000000000008\",\"parentId\":\"0000000000000007\",\"name\":\"hop\","
                            + "\"kind\":\"CONSUMER\",\"timestamp\":1767225600001000,\"duration\":2000,"
                            + "\"localEndpoint\":{\"serviceName\":\"peer-2\"},"
                            + "\"tags\":{\"key\":\"value \\\"peer-2\\\"\"},\"annotations\":[]}]");
        }
    }

    @Test
    @Tag("system")
    void a_server_that_refuses_or_is_not_there_costs_spans_and_nothing_else() throws Exception {
        try (Receiver receiver = new Receiver(500)) {
            ZipkinExporter refused = new ZipkinExporter(receiver.uri());
            refused.accept(Spans.eventful());
            refused.close();
            assertThat(refused.dropped()).isEqualTo(1);
            assertThat(refused.problem()).endsWith("/api/v2/spans answered 500");
        }
        Receiver gone = new Receiver(200);
        gone.close();
        ZipkinExporter nowhere = new ZipkinExporter(gone.uri());
        nowhere.accept(Spans.eventful());
        nowhere.close();
        assertThat(nowhere.dropped()).isEqualTo(1);
        assertThat(nowhere.problem()).startsWith("cannot connect to http://127.0.0.1:");
    }

    @Test
    void addresses_are_taken_with_and_without_the_path_that_others_put_there() {
        String otlp = "/v1/traces";
        for (String given : List.of("http://h:4318", "http://h:4318/", "http://h:4318/v1/traces")) {
            assertThat(CollectorClient.withPath(URI.create(given), otlp)).hasToString("http://h:4318/v1/traces");
        }
        assertThat(CollectorClient.withPath(URI.create("http://h/otlp?key=1"), otlp))
                .hasToString("http://h/otlp/v1/traces?key=1");
        assertThat(CollectorClient.withPath(URI.create("http://h:9411/api/v2/spans"), "/api/v2/spans"))
                .hasToString("http://h:9411/api/v2/spans");
    }

    @Test
    @Tag("system")
    void who_asks_for_time_gets_it_and_all_spans() throws Exception {
        try (Receiver receiver = new Receiver(new Receiver.Answer(429, 1, new byte[0]), new Receiver.Answer(202))) {
            ZipkinExporter exporter = new ZipkinExporter(receiver.uri());
            exporter.accept(Spans.eventful());
            exporter.close();
            assertThat(receiver.posts).hasSize(2);
            assertThat(exporter.dropped()).isZero();
        }
    }

    @Test
    @Tag("system")
    void what_a_collector_refuses_of_a_batch_is_counted_with_its_reason() throws Exception {
        byte[] partly = ExportTraceServiceResponse.newBuilder()
                .setPartialSuccess(ExportTracePartialSuccess.newBuilder()
                        .setRejectedSpans(1)
                        .setErrorMessage("too old"))
                .build()
                .toByteArray();
        try (Receiver receiver = new Receiver(new Receiver.Answer(200, 0, partly))) {
            OtlpExporter exporter = new OtlpExporter(receiver.uri(), Map.of("X-Key", "secret"));
            exporter.accept(Spans.eventful());
            exporter.accept(Spans.span(5, 8, 7, "peer-2", 1));
            exporter.close();
            assertThat(exporter.dropped()).isEqualTo(1);
            assertThat(exporter.problem()).isEqualTo("the collector refused them: too old");
            assertThat(receiver.posts.getFirst().key()).isEqualTo("secret");
        }
    }

    @Test
    void closing_an_otlp_exporter_twice_logs_nothing() {
        List<String> logged = new ArrayList<>();
        Logger logger = Logger.getLogger("io.opentelemetry");
        Handler handler = new StreamHandler() {
            @Override
            public synchronized void publish(LogRecord record) {
                logged.add(record.getMessage());
            }
        };
        logger.addHandler(handler);
        try {
            OtlpExporter exporter = new OtlpExporter(URI.create("http://127.0.0.1:1"), Map.of());
            exporter.close();
            exporter.close();
        } finally {
            logger.removeHandler(handler);
        }
        assertThat(logged).isEmpty();
    }

    @Test
    void a_failed_write_names_the_trace_file() throws IOException {
        Writer closed = Writer.nullWriter();
        closed.close();
        JsonLinesExporter exporter = new JsonLinesExporter(closed);
        exporter.accept(Spans.eventful());
        exporter.close();
        assertThat(exporter.dropped()).isEqualTo(1);
        assertThat(exporter.problem()).startsWith("cannot write the trace file: ");
    }

    @Test
    void a_file_has_a_line_a_span(@TempDir Path folder) throws Exception {
        Path file = folder.resolve("spans.jsonl");
        JsonLinesExporter exporter = new JsonLinesExporter(Files.newBufferedWriter(file));
        exporter.accept(Spans.eventful());
        exporter.accept(Spans.span(5, 8, 7, "peer-2", 1));
        exporter.close();
        List<String> lines = Files.readAllLines(file);
        assertThat(lines).hasSize(2);
        assertThat(lines.getFirst())
                .isEqualTo("{\"traceId\":\"" + TRACE + "\",\"spanId\":\"0000000000000007\",\"peer\":\"peer-1\","
                        + "\"name\":\"PING\",\"kind\":\"client\",\"startNs\":1767225600000000000,"
                        + "\"endNs\":1767225600003000000,\"attributes\":{\"a\":\"b\"},"
                        + "\"events\":[{\"atNs\":1767225600001000000,\"name\":\"dialed\",\"detail\":\"twice\"}],"
                        + "\"failed\":true}");
        assertThat(lines.getLast()).contains("\"parentSpanId\":\"0000000000000007\"");
    }
}
