package dev.starling.testbed.web;

import dev.starling.net.web.EventStream;
import dev.starling.net.web.LocalServer;
import dev.starling.net.web.Token;
import dev.starling.net.web.WebAnswer;
import dev.starling.net.web.WebRequest;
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

/** Serves the page of a job on this machine's loopback: its units, who has them, what is in dispute, and who is trusted. */
public final class JobPage implements AutoCloseable {
    private static final int BODY_BYTES_MAX = 1 << 12;
    /** More squares than that are too small to be seen. */
    private static final int PLACES = 10_000;

    private static final long PERIOD_MS = 500;
    /** So long the last word may take to those who look on. */
    private static final long LAST_WORD_MS = 1_000;

    private static final Pattern UNIT = Pattern.compile("/api/unit/([0-9]{1,9})");

    /**
     * What is shown.
     *
     * @param title of the job, for people
     * @param invitation how others help
     * @param count units
     * @param names of units, for people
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
     * Begins to serve, at the usual port of pages or the next that is free.
     *
     * @throws LocalServer.PortTaken when many pages are served already
     */
    public static JobPage open(Shown shown) throws IOException {
        return PageServer.atUsualPort(port -> new JobPage(port, shown));
    }

    /** The address to open, with the token in its fragment, which browsers send to nobody. */
    public String url() {
        return "http://localhost:" + server.port() + "/#token=" + token;
    }

    private WebAnswer answer(WebRequest request) {
        if (request.method().equals("POST")) {
            return notThere();
        }
        Matcher unit = UNIT.matcher(request.path());
        if (unit.matches()) {
            return closely(Integer.parseInt(unit.group(1)));
        }
        return request.path().equals("/api/events")
                ? new WebAnswer.Events(this::join)
                : files.file(request.path().equals("/") ? "/job.html" : request.path())
                        .orElseGet(JobPage::notThere);
    }

    private static WebAnswer notThere() {
        return WebAnswer.refusal(404, "there is no such page");
    }

    private WebAnswer closely(int unit) {
        if (unit >= shown.count()) {
            return WebAnswer.refusal(404, "there is no input " + unit + "; there are " + shown.count());
        }
        return shown.job()
                .closely(unit)
                .map(seen -> WebAnswer.json(JobJson.closely(seen, shown.names().apply(unit))))
                .orElseGet(() -> WebAnswer.refusal(503, "the job has ended"));
    }

    private void join(EventStream reader) {
        picture(false).ifPresent(reader::send);
        readers.add(reader);
    }

    private Optional<byte[]> picture(boolean over) {
        return shown.job()
                .picture(PLACES)
                .map(picture -> JobJson.event(shown.title(), shown.invitation(), picture, shown.names(), over));
    }

    private void run() {
        try {
            while (!closing.await(PERIOD_MS, TimeUnit.MILLISECONDS)) {
                tell(false);
            }
        } catch (InterruptedException ending) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void tell(boolean over) {
        readers.removeIf(EventStream::closed);
        if (!readers.isEmpty()) {
            picture(over).ifPresent(event -> readers.removeIf(reader -> !reader.send(event)));
        }
    }

    /** Shows how the job ended, and serves nothing more. */
    @Override
    public void close() {
        closing.countDown();
        tell(true);
        readers.forEach(EventStream::end);
        long endMs = System.currentTimeMillis() + LAST_WORD_MS;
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
