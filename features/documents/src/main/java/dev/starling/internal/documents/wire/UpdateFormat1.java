package dev.starling.internal.documents.wire;

import dev.starling.core.Bytes;
import org.jspecify.annotations.Nullable;

/** Update format 1 of Yjs, which writes all fields in sequence. */
final class UpdateFormat1 {
    private UpdateFormat1() {}

    static final class Writer implements StructWriter {
        private final ByteWriter out = new ByteWriter();

        @Override
        public void number(long value) {
            out.varUint(value);
        }

        @Override
        public void client(long id) {
            out.varUint(id);
        }

        @Override
        public void left(long client, long clock) {
            out.varUint(client);
            out.varUint(clock);
        }

        @Override
        public void right(long client, long clock) {
            left(client, clock);
        }

        @Override
        public void info(int value) {
            out.u8(value);
        }

        @Override
        public void string(CharSequence text) {
            out.string(text);
        }

        @Override
        public void root(boolean named) {
            out.varUint(named ? 1 : 0);
        }

        @Override
        public void type(int number) {
            out.varUint(number);
        }

        @Override
        public void length(long value) {
            out.varUint(value);
        }

        @Override
        public void any(@Nullable Object value) {
            Values.write(out, value);
        }

        @Override
        public void bytes(Bytes value) {
            out.block(value.backingArray());
        }

        @Override
        public void json(@Nullable Object value) {
            out.string(Json.write(value));
        }

        @Override
        public void key(String word) {
            out.string(word);
        }

        @Override
        public void deletionsOf(long client) {
            out.varUint(client);
        }

        @Override
        public void deletion(long clock, long length) {
            out.varUint(clock);
            out.varUint(length);
        }

        @Override
        public byte[] toBytes() {
            return out.toBytes();
        }
    }

    record Reader(ByteReader in) implements StructReader {
        @Override
        public long number() {
            return in.varUint();
        }

        @Override
        public long client() {
            return in.varUint();
        }

        @Override
        public long leftClient() {
            return in.varUint();
        }

        @Override
        public long leftClock() {
            return in.varUint();
        }

        @Override
        public long rightClient() {
            return in.varUint();
        }

        @Override
        public long rightClock() {
            return in.varUint();
        }

        @Override
        public int info() {
            return in.u8();
        }

        @Override
        public String string() {
            return in.string();
        }

        @Override
        public boolean root() {
            return in.varUint() == 1;
        }

        @Override
        public int type() {
            return (int) Math.min(in.varUint(), Integer.MAX_VALUE);
        }

        @Override
        public long length() {
            return in.varUint();
        }

        @Override
        public @Nullable Object any() {
            return Values.read(in);
        }

        @Override
        public Bytes bytes() {
            return Bytes.wrap(in.block());
        }

        @Override
        public @Nullable Object json() {
            return Values.json(in.string(), in);
        }

        @Override
        public String key() {
            return in.string();
        }

        @Override
        public long deletionsOf() {
            return in.varUint();
        }

        @Override
        public long deletionClock() {
            return in.varUint();
        }

        @Override
        public long deletionLength() {
            return in.varUint();
        }
    }
}
