package dev.starling.internal.documents.sync;

import static dev.starling.internal.documents.sync.DocumentAccess.CRDT;

import dev.starling.internal.documents.wire.ByteReader;
import dev.starling.internal.documents.wire.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Joins consecutive updates in format 1. {@link DocumentAccess#merge} keeps each struct, as Yjs does, so a typed character would still need
 * about 19 bytes. Here, characters that were typed one after the other first become one struct, as they do in a document.
 */
public final class UpdateJoiner {
    private static final int TEXT = 4;
    private static final int HAS_ORIGIN = 0x80;
    private static final int HAS_RIGHT_ORIGIN = 0x40;

    private record Id(long client, long clock) {
        static Id read(ByteReader in) {
            return new Id(in.varUint(), in.varUint());
        }

        void write(ByteWriter out) {
            out.varUint(client);
            out.varUint(clock);
        }
    }

    /** An update that only inserts one text behind an existing item. */
    private record Typed(Id id, Id origin, @Nullable Id rightOrigin, StringBuilder text) {
        static @Nullable Typed read(byte[] update) {
            ByteReader in = new ByteReader(update);
            long clients = in.varUint();
            if (clients != 1 || in.varUint() != 1) {
                return null;
            }
            Id id = Id.read(in);
            int info = in.u8();
            if ((info & ~HAS_RIGHT_ORIGIN) != (TEXT | HAS_ORIGIN)) {
                return null;
            }
            Id origin = Id.read(in);
            Id rightOrigin = (info & HAS_RIGHT_ORIGIN) == 0 ? null : Id.read(in);
            StringBuilder text = new StringBuilder(in.string());
            boolean deletes = in.varUint() != 0;
            return deletes ? null : new Typed(id, origin, rightOrigin, text);
        }

        /** A struct implies these ids for each of its further characters. */
        boolean isContinuedBy(Typed next) {
            long end = id.clock + text.length();
            return next.id.equals(new Id(id.client, end))
                    && next.origin.equals(new Id(id.client, end - 1))
                    && Objects.equals(next.rightOrigin, rightOrigin);
        }

        byte[] encode() {
            ByteWriter out = new ByteWriter();
            out.varUint(1);
            out.varUint(1);
            id.write(out);
            out.u8(TEXT | HAS_ORIGIN | (rightOrigin == null ? 0 : HAS_RIGHT_ORIGIN));
            origin.write(out);
            if (rightOrigin != null) {
                rightOrigin.write(out);
            }
            out.string(text);
            out.varUint(0);
            return out.toBytes();
        }
    }

    private UpdateJoiner() {}

    /** Returns one update that has the effect of all, which must be at least one. It is thread-safe. */
    public static byte[] join(List<byte[]> updates) {
        if (updates.size() == 1) {
            return updates.getFirst();
        }
        List<Typed> runs = new ArrayList<>();
        List<byte[]> others = new ArrayList<>();
        for (byte[] update : updates) {
            Typed typed = Typed.read(update);
            if (typed == null) {
                others.add(update);
            } else if (!runs.isEmpty() && runs.getLast().isContinuedBy(typed)) {
                runs.getLast().text.append(typed.text);
            } else {
                runs.add(typed);
            }
        }
        runs.forEach(run -> others.add(run.encode()));
        return CRDT.merge(others);
    }
}
