package dev.starling.cli.frame;

/** Shows progress on stderr: one updating line on a terminal, and one line per step otherwise. */
public final class Progress {
    private static final long REDRAW_NS = 100_000_000L;

    private final Shell shell;
    private final boolean quiet;
    private String step = "";
    private long drawnNs;

    /**
     * Creates a progress display.
     *
     * @param quiet whether to show progress only on a terminal
     */
    public Progress(Shell shell, boolean quiet) {
        this.shell = shell;
        this.quiet = quiet;
    }

    /** Shows that {@code done} of {@code of} parts of the step {@code next} are complete. */
    public synchronized void at(String next, int done, int of) {
        if (shell.errIsTerminal()) {
            long now = System.nanoTime();
            if (done == of || now - drawnNs > REDRAW_NS || !next.equals(step)) {
                drawnNs = now;
                shell.statusLine().show(next + " " + done + "/" + of);
            }
        } else if (!quiet && done == of && !next.equals(step)) {
            Console.write(shell, next + " " + done + "/" + of + "\n");
        }
        step = next;
    }

    /** Ends the display. This is unnecessary before other output and at the end of a command. */
    public void clear() {
        shell.statusLine().erase();
    }
}
