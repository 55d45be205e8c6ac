package dev.starling.internal.libp2p.identify;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.libp2p.IdentifyMessage;
import dev.starling.testing.TestEnv;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class IdentifyReceiverTest {
    /** A length and a part that has only the agent "a". */
    private static final String PART = "03320161";

    /** Delivers the bytes singly, ends the stream, and returns the codes of the failures. */
    private static List<String> failures(String hex) {
        List<LayerOutput<IdentifyMessage>> outputs = new ArrayList<>();
        TestEnv<LayerOutput<IdentifyMessage>> env = new TestEnv<>(0, outputs::add);
        IdentifyReceiver receiver = new IdentifyReceiver();
        receiver.handle(new LayerInput.Begin(), env);
        for (byte next : HexFormat.of().parseHex(hex)) {
            receiver.handle(new LayerInput.FromBelow(ByteBuffer.wrap(new byte[] {next})), env);
        }
        receiver.handle(new LayerInput.EndBelow(), env);
        assertThat(outputs).isNotEmpty();
        List<String> codes = new ArrayList<>();
        for (LayerOutput<IdentifyMessage> output : outputs) {
            if (output instanceof LayerOutput.Fail<IdentifyMessage> failure) {
                codes.add(failure.code());
            }
        }
        return codes;
    }

    @Test
    void complete_parts_are_accepted() {
        assertThat(failures(PART + PART)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "80, ended-early",
        "8080, ended-early",
        "03, ended-early",
        "0332, ended-early",
        "8000, bad-length",
        "808080, bad-length",
        "ffff7f, too-large"
    })
    void a_truncated_or_invalid_second_part_fails_the_whole_message(String rest, String code) {
        assertThat(failures(PART + rest)).containsExactly("identify-" + code);
    }
}
