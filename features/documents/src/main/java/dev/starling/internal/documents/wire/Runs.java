package dev.starling.internal.documents.wire;

import dev.starling.document.MalformedUpdate;

/** The run-length encoders and decoders of lib0, which update format 2 uses for its columns. */
public final class Runs {
    private Runs() {}

    /**
     * Encodes bytes, each followed by its run length minus one. The last run has no length and repeats indefinitely.
     */
    public static final class ByteRuns {
        private final ByteWriter out = new ByteWriter(0);
        private int last = -1;
        private long run;

        public ByteRuns() {}

        public void add(int value) {
            if (value == last) {
                run++;
                return;
            }
            if (run > 0) {
                out.varUint(run - 1);
            }
            out.u8(value);
            last = value;
            run = 1;
        }

        public ByteWriter end() {
            return out;
        }
    }

    /** Encodes unsigned numbers. A negative sign marks a run, and the run length minus two follows. */
    public static final class NumberRuns {
        private final ByteWriter out = new ByteWriter(0);
        private long last;
        private long run;

        public NumberRuns() {}

        public void add(long value) {
            if (value == last) {
                run++;
                return;
            }
            flush();
            last = value;
            run = 1;
        }

        private void flush() {
            if (run > 0) {
                out.varInt(last, run > 1);
            }
            if (run > 1) {
                out.varUint(run - 2);
            }
        }

        /** Finishes the encoding and returns it. */
        public ByteWriter end() {
            flush();
            run = 0;
            return out;
        }
    }

    /** Encodes the differences between numbers. Each is shifted left by one bit, and the lowest bit marks a run. */
    public static final class DifferenceRuns {
        private final ByteWriter out = new ByteWriter(0);
        private long last;
        private long difference;
        private long run;

        public DifferenceRuns() {}

        public void add(long value) {
            if (run > 0 && value - last == difference) {
                run++;
            } else if (run == 0 && value == last && difference == 0) {
                run = 1;
            } else {
                flush();
                difference = value - last;
                run = 1;
            }
            last = value;
        }

        private void flush() {
            if (run > 0) {
                out.varInt(difference * 2 + (run > 1 ? 1 : 0));
            }
            if (run > 1) {
                out.varUint(run - 2);
            }
        }

        /** Finishes the encoding and returns it. */
        public ByteWriter end() {
            flush();
            run = 0;
            return out;
        }
    }

    /** Encodes strings as their concatenation, followed by their lengths. */
    public static final class Strings {
        private final StringBuilder joined = new StringBuilder();
        private final NumberRuns lengths = new NumberRuns();

        public Strings() {}

        public void add(CharSequence text) {
            joined.append(text);
            lengths.add(text.length());
        }

        /** Finishes the encoding and returns it. */
        public ByteWriter end() {
            ByteWriter out = new ByteWriter(joined.length() + 16);
            out.string(joined);
            out.raw(lengths.end());
            return out;
        }
    }

    static final class ByteRunsReader {
        private final ByteReader in;
        private int value;
        private long left;

        ByteRunsReader(ByteReader in) {
            this.in = in;
        }

        int next() {
            if (left == 0) {
                value = in.u8();
                left = in.hasMore() ? in.varUint() + 1 : -1;
            }
            left--;
            return value;
        }
    }

    static final class NumberRunsReader {
        private final ByteReader in;
        private long value;
        private long left;

        NumberRunsReader(ByteReader in) {
            this.in = in;
        }

        long next() {
            if (left == 0) {
                long read = in.varInt();
                boolean repeated = read < 0;
                value = read == ByteReader.NEGATIVE_ZERO ? 0 : Math.abs(read);
                left = repeated ? in.varUint() + 2 : 1;
            }
            left--;
            return value;
        }
    }

    static final class DifferenceRunsReader {
        private final ByteReader in;
        private long value;
        private long difference;
        private long left;

        DifferenceRunsReader(ByteReader in) {
            this.in = in;
        }

        long next() {
            if (left == 0) {
                long read = in.shiftedVarInt();
                long twice = read == ByteReader.NEGATIVE_ZERO ? 0 : read;
                difference = Math.floorDiv(twice, 2);
                left = (twice & 1) == 1 ? in.varUint() + 2 : 1;
            }
            value += difference;
            left--;
            return value;
        }

        /** Returns the next number, and throws if it is negative. */
        long positive() {
            long next = next();
            if (next < 0) {
                throw new MalformedUpdate("a run-length encoded number in the document update is negative");
            }
            return next;
        }
    }

    static final class StringsReader {
        private final String joined;
        private final NumberRunsReader lengths;
        private int at;

        StringsReader(ByteReader in) {
            joined = in.string();
            lengths = new NumberRunsReader(in);
        }

        String next() {
            int from = at;
            at = (int) Math.min(joined.length(), at + lengths.next());
            return joined.substring(from, at);
        }
    }
}
