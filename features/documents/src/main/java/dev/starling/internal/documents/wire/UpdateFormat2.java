package dev.starling.internal.documents.wire;

import dev.starling.core.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Update format 2 of Yjs: a zero byte, nine run-length encoded columns, and the remaining fields. */
final class UpdateFormat2 {
    private UpdateFormat2() {}

    static final class Writer implements StructWriter {
        private final Runs.DifferenceRuns keys = new Runs.DifferenceRuns();
        private final Runs.NumberRuns clients = new Runs.NumberRuns();
        private final Runs.DifferenceRuns leftClocks = new Runs.DifferenceRuns();
        private final Runs.DifferenceRuns rightClocks = new Runs.DifferenceRuns();
        private final Runs.ByteRuns infos = new Runs.ByteRuns();
        private final Runs.Strings strings = new Runs.Strings();
        private final Runs.ByteRuns roots = new Runs.ByteRuns();
        private final Runs.NumberRuns types = new Runs.NumberRuns();
        private final Runs.NumberRuns lengths = new Runs.NumberRuns();
        private final ByteWriter rest = new ByteWriter();
        private long keysWritten;
        private long deletedUntil;

        @Override
        public void number(long value) {
            rest.varUint(value);
        }

        @Override
        public void client(long id) {
            clients.add(id);
        }

        @Override
        public void left(long client, long clock) {
            clients.add(client);
            leftClocks.add(clock);
        }

        @Override
        public void right(long client, long clock) {
            clients.add(client);
            rightClocks.add(clock);
        }

        @Override
        public void info(int value) {
            infos.add(value);
        }

        @Override
        public void string(CharSequence text) {
            strings.add(text);
        }

        @Override
        public void root(boolean named) {
            roots.add(named ? 1 : 0);
        }

        @Override
        public void type(int number) {
            types.add(number);
        }

        @Override
        public void length(long value) {
            lengths.add(value);
        }

        @Override
        public void any(@Nullable Object value) {
            Values.write(rest, value);
        }

        @Override
        public void bytes(Bytes value) {
            rest.block(value.backingArray());
        }

        @Override
        public void json(@Nullable Object value) {
            any(value);
        }

        /**
         * Yjs 13 numbers the keys but still writes each one in full. Decoders also accept a reference to an earlier
         * key.
         */
        @Override
        public void key(String word) {
            keys.add(keysWritten++);
            strings.add(word);
        }

        @Override
        public void deletionsOf(long client) {
            rest.varUint(client);
            deletedUntil = 0;
        }

        @Override
        public void deletion(long clock, long length) {
            rest.varUint(clock - deletedUntil);
            rest.varUint(length - 1);
            deletedUntil = clock + length;
        }

        @Override
        public byte[] toBytes() {
            ByteWriter out = new ByteWriter(rest.size() + 64);
            out.u8(0);
            for (ByteWriter stream : List.of(
                    keys.end(),
                    clients.end(),
                    leftClocks.end(),
                    rightClocks.end(),
                    infos.end(),
                    strings.end(),
                    roots.end(),
                    types.end(),
                    lengths.end())) {
                out.block(stream);
            }
            out.raw(rest);
            return out.toBytes();
        }
    }

    static final class Reader implements StructReader {
        private final Runs.DifferenceRunsReader keys;
        private final Runs.NumberRunsReader clients;
        private final Runs.DifferenceRunsReader leftClocks;
        private final Runs.DifferenceRunsReader rightClocks;
        private final Runs.ByteRunsReader infos;
        private final Runs.StringsReader strings;
        private final Runs.ByteRunsReader roots;
        private final Runs.NumberRunsReader types;
        private final Runs.NumberRunsReader lengths;
        private final ByteReader rest;
        private final List<String> words = new ArrayList<>();
        private long deletedUntil;

        Reader(ByteReader in) {
            in.u8();
            keys = new Runs.DifferenceRunsReader(in.part());
            clients = new Runs.NumberRunsReader(in.part());
            leftClocks = new Runs.DifferenceRunsReader(in.part());
            rightClocks = new Runs.DifferenceRunsReader(in.part());
            infos = new Runs.ByteRunsReader(in.part());
            strings = new Runs.StringsReader(in.part());
            roots = new Runs.ByteRunsReader(in.part());
            types = new Runs.NumberRunsReader(in.part());
            lengths = new Runs.NumberRunsReader(in.part());
            rest = in;
        }

        @Override
        public ByteReader in() {
            return rest;
        }

        @Override
        public long number() {
            return rest.varUint();
        }

        @Override
        public long client() {
            return clients.next();
        }

        @Override
        public long leftClient() {
            return clients.next();
        }

        @Override
        public long leftClock() {
            return leftClocks.positive();
        }

        @Override
        public long rightClient() {
            return clients.next();
        }

        @Override
        public long rightClock() {
            return rightClocks.positive();
        }

        @Override
        public int info() {
            return infos.next();
        }

        @Override
        public String string() {
            return strings.next();
        }

        @Override
        public boolean root() {
            return roots.next() == 1;
        }

        @Override
        public int type() {
            return (int) Math.min(types.next(), Integer.MAX_VALUE);
        }

        @Override
        public long length() {
            return lengths.next();
        }

        @Override
        public @Nullable Object any() {
            return Values.read(rest);
        }

        @Override
        public Bytes bytes() {
            return Bytes.wrap(rest.block());
        }

        @Override
        public @Nullable Object json() {
            return any();
        }

        @Override
        public String key() {
            long number = keys.positive();
            if (number < words.size()) {
                return words.get((int) number);
            }
            String word = strings.next();
            words.add(word);
            return word;
        }

        @Override
        public long deletionsOf() {
            deletedUntil = 0;
            return rest.varUint();
        }

        @Override
        public long deletionClock() {
            deletedUntil += rest.varUint();
            return deletedUntil;
        }

        @Override
        public long deletionLength() {
            long length = rest.varUint() + 1;
            deletedUntil += length;
            return length;
        }
    }
}
