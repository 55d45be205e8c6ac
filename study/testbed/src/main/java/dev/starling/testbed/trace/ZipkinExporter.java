package dev.starling.testbed.trace;

import dev.starling.core.SpanRecord;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/** Sends spans to a Zipkin server as version 2 of its JSON. */
public final class ZipkinExporter extends BatchingSpanSink {
    private static final String PATH = "/api/v2/spans";

    private final CollectorClient post;

    /**
     * Creates an exporter.
     *
     * @param server a URL such as {@code http://127.0.0.1:9411}, optionally with the path {@code /api/v2/spans}, as
     *     OpenTelemetry's exporters accept it
     */
    public ZipkinExporter(URI server) {
        super("the Zipkin server");
        post = new CollectorClient(CollectorClient.withPath(server, PATH), "application/json", Map.of());
        start();
    }

    @Override
    void send(List<SpanRecord> batch) throws IOException, InterruptedException {
        post.send(SpanJson.zipkin(batch).getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void close() {
        post.beginShutdown();
        super.close();
        post.close();
    }
}
