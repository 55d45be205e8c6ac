package dev.starling.lab.cluster;

import dev.starling.lab.experiment.Crew;
import dev.starling.lab.experiment.Outcome;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes a member's response to a batch of runs: either the outcomes with their exact floating-point values, or an
 * error message.
 */
final class RunReply {
    private RunReply() {}

    private interface Part {
        void to(DataOutputStream out) throws IOException;
    }

    static byte[] of(List<Outcome> outcomes) {
        return bytes(out -> {
            out.writeBoolean(true);
            for (Outcome outcome : outcomes) {
                write(outcome, out);
            }
        });
    }

    private static void write(Outcome outcome, DataOutputStream out) throws IOException {
        out.writeLong(outcome.seed());
        out.writeUTF(outcome.traceHash());
        out.writeInt(outcome.values().size());
        for (Outcome.Value value : outcome.values()) {
            out.writeUTF(value.name());
            out.writeBoolean(value.row());
            out.writeInt(value.numbers().length);
            for (double number : value.numbers()) {
                out.writeDouble(number);
            }
        }
    }

    static byte[] of(Throwable failure) {
        return bytes(out -> {
            out.writeBoolean(false);
            out.writeUTF(String.valueOf(failure));
        });
    }

    private static byte[] bytes(Part part) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            part.to(new DataOutputStream(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /** Decodes {@code count} outcomes. An error response throws {@link Crew.Left}, which removes the worker. */
    static List<Outcome> read(byte[] reply, int count) throws Crew.Left {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(reply));
        try {
            if (!in.readBoolean()) {
                throw new Crew.Left("failed to execute a simulation run: " + in.readUTF());
            }
            List<Outcome> outcomes = new ArrayList<>();
            while (outcomes.size() < count) {
                outcomes.add(outcome(in));
            }
            return outcomes;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Outcome outcome(DataInputStream in) throws IOException {
        Outcome outcome = new Outcome(in.readLong()).withTraceHash(in.readUTF());
        for (int left = in.readInt(); left > 0; left--) {
            String name = in.readUTF();
            boolean row = in.readBoolean();
            double[] numbers = new double[in.readInt()];
            for (int i = 0; i < numbers.length; i++) {
                numbers[i] = in.readDouble();
            }
            if (row) {
                outcome.with(name, numbers);
            } else {
                outcome.with(name, numbers[0]);
            }
        }
        return outcome;
    }
}
