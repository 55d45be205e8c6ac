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
public final class JsonLinesExporter implements SpanSink {
    private final Writer out;
    private final BatchingSpanSink batches;

    /**
     * Creates an exporter.
     *
     * @param out the destination, which is closed with this exporter
     */
    public JsonLinesExporter(Writer out) {
        this.out = out;
        batches = new BatchingSpanSink("the trace file", this::write);
    }

    @Override
    public long dropped() {
        return batches.dropped();
    }

    @Override
    public String problem() {
        return batches.problem();
    }

    private void write(List<SpanRecord> batch) throws IOException {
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
    public void accept(SpanRecord span) {
        batches.accept(span);
    }

    @Override
    public void close() {
        batches.close();
        try {
            out.close();
        } catch (IOException e) {
            // Each batch was already flushed, and any failure was counted.
            return;
        }
    }
}
