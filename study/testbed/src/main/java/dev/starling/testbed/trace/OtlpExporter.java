package dev.starling.testbed.trace;

import dev.starling.core.SpanRecord;
import io.opentelemetry.common.ComponentLoader;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.common.export.HttpResponse;
import io.opentelemetry.sdk.common.export.HttpSender;
import io.opentelemetry.sdk.common.export.HttpSenderConfig;
import io.opentelemetry.sdk.common.export.HttpSenderProvider;
import io.opentelemetry.sdk.common.export.MessageWriter;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Sends spans to an OpenTelemetry collector by OTLP over HTTP, with each peer as a service. OpenTelemetry's exporter
 * encodes the messages, but this class posts them, because that exporter does not report partially rejected batches.
 */
public final class OtlpExporter extends BatchingSpanSink {
    private static final String PATH = "/v1/traces";
    private static final long TIMEOUT_S = 120;

    private final SpanExporter exporter;
    private final CollectorClient post;
    private final AtomicBoolean closed = new AtomicBoolean();
    private byte[] answer = {};
    private String failure = "";

    /**
     * Creates an exporter.
     *
     * @param collector a URL such as {@code http://127.0.0.1:4318}; {@code /v1/traces} is appended if it is missing
     * @param headers headers for each request, such as the API key of a hosted collector
     */
    public OtlpExporter(URI collector, Map<String, String> headers) {
        super("the OTLP collector");
        URI target = CollectorClient.withPath(collector, PATH);
        exporter = OtlpHttpSpanExporter.builder()
                .setEndpoint(target.toString())
                .setHeaders(() -> headers)
                .setComponentLoader(new HttpTransport())
                .build();
        Map<String, List<String>> all = new TreeMap<>();
        headers.forEach((name, value) -> all.put(name, List.of(value)));
        post = new CollectorClient(target, "application/x-protobuf", all);
        start();
    }

    /** Sends a batch. This method and the exporter's callbacks run on the batching thread. */
    @Override
    void send(List<SpanRecord> batch) throws IOException {
        List<SpanData> data = batch.stream().<SpanData>map(OtlpSpan::new).toList();
        failure = "";
        answer = new byte[0];
        exporter.export(data).join(TIMEOUT_S, TimeUnit.SECONDS);
        if (!failure.isEmpty()) {
            throw new IOException(failure);
        }
        OtlpResponse response = OtlpResponse.parse(answer);
        lost(Math.min(response.rejectedSpans(), batch.size()), "the collector refused them: " + response.message());
    }

    /** The HTTP transport that is plugged into OpenTelemetry's exporter. */
    private final class HttpTransport implements ComponentLoader, HttpSenderProvider, HttpSender {
        @Override
        public <T> Iterable<T> load(Class<T> type) {
            return type.isInstance(this) ? List.of(type.cast(this)) : List.of();
        }

        @Override
        public HttpSender createSender(HttpSenderConfig config) {
            return this;
        }

        @Override
        public void send(MessageWriter message, Consumer<HttpResponse> answered, Consumer<Throwable> failed) {
            try {
                ByteArrayOutputStream body = new ByteArrayOutputStream();
                message.writeMessage(body);
                answer = post.send(body.toByteArray());
            } catch (IOException e) {
                failure = String.valueOf(e.getMessage());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                failure = "they could not be sent in time";
            }
            // Always report success, because this class reports failures itself and the exporter would log a stack
            // trace.
            answered.accept(new SuccessResponse());
        }

        @Override
        public CompletableResultCode shutdown() {
            return CompletableResultCode.ofSuccess();
        }
    }

    private static final class SuccessResponse implements HttpResponse {
        @Override
        public int getStatusCode() {
            return 200;
        }

        @Override
        public String getStatusMessage() {
            return "OK";
        }

        @Override
        public byte[] getResponseBody() {
            return new byte[0];
        }
    }

    @Override
    public void close() {
        post.beginShutdown();
        super.close();
        post.close();
        // OpenTelemetry's exporter logs a message if it is shut down twice.
        if (closed.compareAndSet(false, true)) {
            exporter.shutdown();
        }
    }
}
