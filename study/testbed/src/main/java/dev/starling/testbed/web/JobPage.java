package dev.starling.testbed.web;

import dev.starling.internal.http.site.EventStream;
import dev.starling.internal.http.site.LocalServer;
import dev.starling.internal.http.site.Token;
import dev.starling.internal.http.site.WebAnswer;
import dev.starling.internal.http.site.WebRequest;
import dev.starling.internal.programs.jobs.JobInspection;
import dev.starling.programs.jobs.Job;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Serves the web page of a compute job on loopback. It shows the work units, their workers, disputes and trust. */
public final class JobPage implements AutoCloseable {
    private static final int BODY_BYTES_MAX = 1 << 12;
    /** The maximum number of squares in the grid. More would be too small to see. */
    private static final int PLACES = 10_000;

    private static final long PERIOD_MS = 500;
    /** The time allowed for the final event to reach the clients. */
    private static final long FINAL_EVENT_MS = 1_000;

    private static final Pattern UNIT = Pattern.compile("/api/unit/([0-9]{1,9})");

    /**
     * The job to show.
     *
     * @param title a human-readable title
     * @param invitation the instructions with which volunteers join
     * @param count the number of work units
     * @param names returns the human-readable name of a unit
     */
    public record Shown(String title, String invitation, Job job, int count, IntFunction<String> names) {}

    private final Shown shown;
    private final StaticFiles files = new StaticFiles();
    private final String token = Token.random();
    private final LocalServer server;
    private final List<EventStream> readers = new CopyOnWriteArrayList<>();
    private final CountDownLatch closing = new CountDownLatch(1);

    private JobPage(int port, Shown shown) throws IOException {
        this.shown = shown;
        server = LocalServer.open(new LocalServer.Settings("localhost", port, token, BODY_BYTES_MAX), this::answer);
        Thread.ofVirtual().name("job page").start(this::run);
    }

    /**
     * Starts serving on the default port or the next free one.
     *
     * @throws LocalServer.PortTaken if all candidate ports are in use
     */
    public static JobPage open(Shown shown) throws IOException {
        return PageServer.atUsualPort(port -> new JobPage(port, shown));
    }

    /** Returns the URL to open. The token is in the fragment, which browsers do not send to servers. */
    public String url() {
        return "http://localhost:" + server.port() + "/#token=" + token;
    }

    private WebAnswer answer(WebRequest request) {
        if (request.method().equals("POST")) {
            return notFound();
        }
        Matcher unit = UNIT.matcher(request.path());
        if (unit.matches()) {
            return unitDetails(Integer.parseInt(unit.group(1)));
        }
        return request.path().equals("/api/events")
                ? new WebAnswer.Events(this::join)
                : files.file(request.path().equals("/") ? "/job.html" : request.path())
                        .orElseGet(JobPage::notFound);
    }

    private static WebAnswer notFound() {
        return WebAnswer.error(404, "there is no such page");
    }

    private WebAnswer unitDetails(int unit) {
        if (unit >= shown.count()) {
            return WebAnswer.error(404, "there is no input " + unit + "; there are " + shown.count());
        }
        return JobInspection.unitDetails(shown.job(), unit)
                .map(seen ->
                        WebAnswer.json(JobJson.unitDetails(seen, shown.names().apply(unit))))
                .orElseGet(() -> WebAnswer.error(503, "the job has ended"));
    }

    private void join(EventStream reader) {
        picture(false).ifPresent(reader::send);
        readers.add(reader);
    }

    private Optional<byte[]> picture(boolean over) {
        return JobInspection.snapshot(shown.job(), PLACES)
                .map(picture -> JobJson.event(shown.title(), shown.invitation(), picture, shown.names(), over));
    }

    private void run() {
        try {
            while (!closing.await(PERIOD_MS, TimeUnit.MILLISECONDS)) {
                broadcast(false);
            }
        } catch (InterruptedException ending) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void broadcast(boolean over) {
        readers.removeIf(EventStream::closed);
        if (!readers.isEmpty()) {
            picture(over).ifPresent(event -> readers.removeIf(reader -> !reader.send(event)));
        }
    }

    /** Sends the job's final state and stops serving. */
    @Override
    public void close() {
        closing.countDown();
        broadcast(true);
        readers.forEach(EventStream::end);
        long endMs = System.currentTimeMillis() + FINAL_EVENT_MS;
        while (System.currentTimeMillis() < endMs && !readers.stream().allMatch(EventStream::closed)) {
            pause();
        }
        server.close();
    }

    private static void pause() {
        try {
            TimeUnit.MILLISECONDS.sleep(10);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
