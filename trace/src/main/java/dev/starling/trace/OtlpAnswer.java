package dev.starling.trace;

import dev.starling.encoding.ProtoReader;

/**
 * A collector's response to an accepted batch: OTLP's {@code ExportTraceServiceResponse}.
 *
 * @param rejectedSpans the number of rejected spans, or 0 if all were accepted
 * @param message the reason for the rejection
 */
record OtlpAnswer(long rejectedSpans, String message) {
    private static final int MESSAGE_BYTES_MAX = 4_096;
    private static final OtlpAnswer ALL_TAKEN = new OtlpAnswer(0, "");

    static OtlpAnswer parse(byte[] body) {
        try {
            OtlpAnswer answer = ALL_TAKEN;
            ProtoReader in = ProtoReader.of(body);
            while (in.next()) {
                if (in.field() == 1) {
                    answer = partialSuccess(in.message());
                }
            }
            return answer;
        } catch (IllegalArgumentException notOtlp) {
            // Proxies may respond with 200 and their own page. Nothing is known to be rejected in that case.
            return ALL_TAKEN;
        }
    }

    private static OtlpAnswer partialSuccess(ProtoReader in) {
        long rejected = 0;
        String message = "";
        while (in.next()) {
            switch (in.field()) {
                case 1 -> rejected = in.number();
                case 2 -> message = in.text(MESSAGE_BYTES_MAX);
                default -> in.skip();
            }
        }
        return new OtlpAnswer(rejected, message);
    }
}
