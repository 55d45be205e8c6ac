import dev.starling.document.Delta;
import dev.starling.document.Document;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.IntConsumer;

/** Starling's side of worker.mjs: Worker WORK EDITS LIMIT_SECONDS REPEAT_SECONDS. */
public final class Worker {
    private final String work;
    private final Edits edits;
    private final int count;
    private final long limitNs;
    private long startNs;
    private long startCpuNs;

    private Worker(String work, Edits edits, long limitNs) {
        this.work = work;
        this.edits = edits;
        this.limitNs = limitNs;
        count = edits.count();
    }

    public static void main(String[] args) throws IOException {
        Worker worker = new Worker(args[0], new Edits(args[1]), Long.parseLong(args[2]) * 1_000_000_000);
        long deadline = Clock.ownNs() + Long.parseLong(args[3]) * 1_000_000_000;
        int runsMax = args[0].equals("heap") ? 1 : 12;
        for (int run = 0; run == 0 || (run < runsMax && Clock.ownNs() < deadline); run++) {
            switch (args[0]) {
                case "heap" -> worker.heap();
                case "merge" -> worker.merge();
                case "observed" -> worker.observed();
                case "live", "gap", "shuffled" -> worker.live();
                default -> worker.single();
            }
        }
    }

    private void start() throws IOException {
        startCpuNs = Clock.cpuNs();
        startNs = System.nanoTime();
    }

    private void stop(String phase, double done) throws IOException {
        long elapsedNs = System.nanoTime() - startNs;
        long cpuNs = Clock.cpuNs() - startCpuNs;
        System.out.println("TIME " + phase + " " + elapsedNs / 1e6 + " " + cpuNs / 1e6 + " " + done);
        if (done < 1) {
            System.exit(0);
        }
    }

    /** Runs numbered steps, and returns the share of them that ran within the limit. */
    private double limited(int from, int until, IntConsumer step) {
        long deadline = Clock.ownNs() + limitNs;
        for (int i = from; i < until; i++) {
            if ((i & 1023) == 1023 && Clock.ownNs() > deadline) {
                return (double) (i - from) / (until - from);
            }
            step.accept(i);
        }
        return 1;
    }

    private double replay(Document document, int from, int until) {
        return limited(from, until, edits.on(document));
    }

    /** Returns a replica without a memory limit, because the peers have none. */
    private static Document replica(long client) {
        Document document = new Document(client);
        document.memoryBytesMax(Long.MAX_VALUE);
        return document;
    }

    private Object content(Document document) {
        if (work.startsWith("map")) {
            return document.map("map").toMap();
        }
        return work.startsWith("array") || work.equals("queue") ? document.array("array").toList() : document.text("text").toString();
    }

    private void single() throws IOException {
        start();
        Document document = replica(1);
        stop("edit", replay(document, 0, count));
        start();
        byte[] state = document.encodeState();
        stop("encode", 1);
        start();
        Document loaded = replica(2);
        loaded.apply(state);
        Object content = content(loaded);
        stop("load", 1);
        System.out.println("SIZE encoded " + state.length + "\nCHECK content " + Edits.checksum(content));
        System.out.println("CHECK yjs-bytes " + Edits.checksum(state));
    }

    private void observed() throws IOException {
        long[] retained = {0};
        start();
        Document document = replica(1);
        document.text("text").observe(change -> retained[0] += change.delta().getFirst() instanceof Delta.Retain first ? first.length() : 0);
        stop("edit", replay(document, 0, count));
        System.out.println("CHECK content " + Edits.checksum(content(document)) + "\nCHECK retained " + retained[0]);
    }

    private void live() throws IOException {
        List<byte[]> updates = new ArrayList<>(count);
        start();
        Document document = replica(1);
        document.onUpdate((update, origin) -> updates.add(update));
        stop(work.equals("live") ? "edit" : "prepare", replay(document, 0, count));
        if (work.equals("gap")) {
            updates.add(updates.remove(100));
        }
        for (int i = 1, seed = 1; work.equals("shuffled") && i < updates.size(); i++) {
            seed = seed * 1664525 + 1013904223;
            Collections.swap(updates, i, (int) (Integer.toUnsignedLong(seed) * (i + 1) >>> 32));
        }
        start();
        Document other = replica(2);
        double done = limited(0, updates.size(), i -> other.apply(updates.get(i)));
        Object text = content(other);
        stop("apply", done);
        System.out.println("CHECK content " + Edits.checksum(text));
    }

    /** The first fifth of the edits is common, and each replica makes half of the others. */
    private void merge() throws IOException {
        Document first = replica(1);
        Document second = replica(2);
        start();
        double done = replay(first, 0, count / 5);
        if (done < 1) {
            stop("edit", done / 5);
        }
        second.apply(first.encodeState());
        stop("edit", Math.min(replay(first, count / 5, count / 5 * 3), replay(second, count / 5 * 3, count)));
        start();
        byte[] toSecond = first.encodeDiff(second.stateVector());
        byte[] toFirst = second.encodeDiff(first.stateVector());
        first.apply(toFirst);
        second.apply(toSecond);
        String one = first.text("text").toString();
        String two = second.text("text").toString();
        stop("merge", 1);
        char[] sorted = one.toCharArray();
        Arrays.sort(sorted);
        System.out.println("CHECK converged " + one.equals(two) + "\nCHECK characters " + Edits.checksum(new String(sorted)));
        System.out.println("CHECK yjs-order " + Edits.checksum(one));
    }

    private void heap() throws IOException {
        start();
        Document source = replica(1);
        stop("prepare", replay(source, 0, count));
        byte[] state = source.encodeState();
        List<Document> copies = new ArrayList<>(List.of(source));
        long before = 0;
        for (int i = 0; i < 30; i++) {
            if (i == 10) {
                before = Clock.liveHeap();
            }
            Document copy = replica(2 + i);
            copy.apply(state);
            copy.text("text").insert(copy.text("text").toString().length() / 2, "x");
            copies.add(copy);
        }
        System.out.println("SIZE loaded " + (Clock.liveHeap() - before) / (copies.size() - 11));
    }
}
