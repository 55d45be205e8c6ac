package dev.starling.cli.transfer;

import dev.starling.cli.frame.Durations;
import dev.starling.cli.frame.Shell;
import dev.starling.internal.core.text.SizeText;
import dev.starling.transfer.Progress;
import java.time.Duration;
import java.util.function.Supplier;

/** A terminal line that shows a transfer's progress, rate and remaining time. */
public final class TransferProgressLine implements AutoCloseable {
    private static final long EVERY_MS = 200;
    /** The rate is computed from this many recent samples, because older ones do not predict the remaining time. */
    private static final int SAMPLES = 15;

    private final Shell shell;
    private final Supplier<Progress> progress;
    private final long[] bytes = new long[SAMPLES];
    private final long[] atNs = new long[SAMPLES];
    private int count;
    private final Thread drawing;

    private TransferProgressLine(Shell shell, boolean shown, Supplier<Progress> progress) {
        this.shell = shell;
        this.progress = progress;
        drawing = Thread.ofVirtual().name("progress").unstarted(this::draw);
        if (shown) {
            drawing.start();
        }
    }

    /** Starts the display, unless it is quiet or stderr is not a terminal. */
    public static TransferProgressLine begin(Shell shell, boolean quiet, Supplier<Progress> progress) {
        return new TransferProgressLine(shell, shell.errIsTerminal() && !quiet, progress);
    }

    /** Like {@link #begin}, for a transfer with a contact. It shows the label in place of the path, and nothing while it waits. */
    static TransferProgressLine withContact(Shell shell, boolean quiet, Supplier<Progress> progress, String label) {
        return begin(shell, quiet, () -> {
            Progress now = progress.get();
            return new Progress(
                    now.total(), now.done(), now.resumed(), now.receivers() > 0 ? label : "", now.receivers(), 0);
        });
    }

    private void draw() {
        try {
            while (true) {
                Thread.sleep(EVERY_MS);
                String text = text(progress.get(), System.nanoTime());
                if (!text.isEmpty()) {
                    shell.statusLine().show(text);
                }
            }
        } catch (InterruptedException end) {
            Thread.currentThread().interrupt();
        }
    }

    String text(Progress now, long nowNs) {
        if (now.total() == 0 || now.path().isEmpty()) {
            return "";
        }
        int slot = count % SAMPLES;
        int oldest = count < SAMPLES ? 0 : (count + 1) % SAMPLES;
        bytes[slot] = now.done();
        atNs[slot] = nowNs;
        count++;
        double seconds = (nowNs - atNs[oldest]) / 1e9;
        double rate = seconds > 0 ? (now.done() - bytes[oldest]) / seconds : 0;
        StringBuilder text = new StringBuilder()
                .append(100 * now.done() / now.total())
                .append(" % of ")
                .append(SizeText.of((double) now.total()));
        if (rate > 0) {
            long left = Math.round((now.total() - now.done()) / rate);
            text.append(", ").append(SizeText.of(rate)).append("/s, ");
            text.append(left == 0 ? "nearly there" : Durations.text(Duration.ofSeconds(left)) + " left");
        }
        if (now.receivers() > 1) {
            text.append(", ").append(now.receivers()).append(" receivers");
        }
        return text.append(", ").append(now.path()).toString();
    }

    @Override
    public void close() {
        if (drawing.isAlive()) {
            drawing.interrupt();
            try {
                drawing.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            shell.statusLine().erase();
        }
    }
}
