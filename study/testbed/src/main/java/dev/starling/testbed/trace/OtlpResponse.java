package dev.starling.testbed.trace;

import dev.starling.internal.core.encoding.ProtoReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/**
 * A collector's response to an accepted batch: OTLP's {@code ExportTraceServiceResponse}.
 *
 * @param rejectedSpans the number of rejected spans, or 0 if all were accepted
 * @param message the reason for the rejection
 */
record OtlpResponse(long rejectedSpans, String message) {
    private static final int MESSAGE_BYTES_MAX = 4_096;
    private static final OtlpResponse ALL_ACCEPTED = new OtlpResponse(0, "");

    static OtlpResponse parse(byte[] body) throws IOException {
        try {
            OtlpResponse answer = ALL_ACCEPTED;
            ProtoReader in = ProtoReader.of(body);
            while (in.next()) {
                if (in.field() == 1) {
                    answer = partialSuccess(in.message());
                }
            }
            return answer;
        } catch (IllegalArgumentException notOtlp) {
            // Some collectors send the empty response in OTLP's JSON encoding.
            if (new String(body, StandardCharsets.UTF_8)
                    .replaceAll("\\s", "")
                    .matches("\\{(\"partialSuccess\":(\\{}|null))?}")) {
                return ALL_ACCEPTED;
            }
            throw new IOException("the response is not one of OTLP, so the server may not be a collector", notOtlp);
        }
    }

    private static OtlpResponse partialSuccess(ProtoReader in) {
        long rejected = 0;
        String message = "";
        while (in.next()) {
            switch (in.field()) {
                case 1 -> rejected = in.varint();
                case 2 -> message = in.text(MESSAGE_BYTES_MAX);
                default -> in.skip();
            }
        }
        return new OtlpResponse(rejected, message);
    }
}
