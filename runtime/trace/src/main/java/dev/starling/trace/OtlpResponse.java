package dev.starling.trace;

import dev.starling.encoding.ProtoReader;

/**
 * A collector's response to an accepted batch: OTLP's {@code ExportTraceServiceResponse}.
 *
 * @param rejectedSpans the number of rejected spans, or 0 if all were accepted
 * @param message the reason for the rejection
 */
record OtlpResponse(long rejectedSpans, String message) {
    private static final int MESSAGE_BYTES_MAX = 4_096;
    private static final OtlpResponse ALL_ACCEPTED = new OtlpResponse(0, "");

    static OtlpResponse parse(byte[] body) {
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
            // Proxies may respond with 200 and their own page. Nothing is known to be rejected in that case.
            return ALL_ACCEPTED;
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
