package dev.starling.testbed.trace;

import dev.starling.core.SpanRecord;
import java.io.IOException;
import java.io.Writer;
import java.util.List;

/**
 * Writes a line of JSON for each span.
 *
 * <p>The fields are {@code traceId}, {@code spanId}, {@code parentSpanId}, {@code peer}, {@code name}, {@code kind}, {@code startNs},
 * {@code endNs}, {@code attributes}, {@code events} and {@code failed}.
 */
public final class JsonLinesExporter extends BatchingSpanSink {
    private final Writer out;

    /**
     * Creates an exporter.
     *
     * @param out the destination, which is closed with this exporter
     */
    public JsonLinesExporter(Writer out) {
        super("the trace file");
        this.out = out;
        start();
    }

    @Override
    void send(List<SpanRecord> batch) throws IOException {
        try {
            for (SpanRecord span : batch) {
                out.write(SpanJson.line(span));
                out.write('\n');
            }
            out.flush();
        } catch (IOException e) {
            throw new IOException("cannot write the trace file: " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        super.close();
        try {
            out.close();
        } catch (IOException e) {
            // Each batch was already flushed, and any failure was counted.
            return;
        }
    }
}
