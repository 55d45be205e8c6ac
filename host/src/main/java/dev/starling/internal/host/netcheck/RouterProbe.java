package dev.starling.internal.host.netcheck;

import dev.starling.internal.host.http.HttpStatusException;
import dev.starling.internal.host.link.TimedFetcher;
import dev.starling.internal.host.link.WebQuestion;
import dev.starling.internal.host.netcheck.StepResult.Status;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/** Asks delegated routers for the providers of a well-known CID, which reveals nothing about the user. */
final class RouterProbe {
    /** The empty UnixFS directory, which every Kubo node has. */
    private static final String PATH =
            "/routing/v1/providers/bafybeiczsscdsbs7ffqz55asqdf3smv6klcw3gofszvwlyarci47bgf354";

    private static final int RESPONSE_BYTES_MAX = 4 << 20;
    private static final int NOT_FOUND = 404;

    private RouterProbe() {}

    static Finding run(Waiter waiter, List<URI> routers, TimedFetcher http) {
        if (routers.isEmpty()) {
            return new Finding(
                    Status.SKIPPED,
                    "no delegated router is configured, so content that only indexers know is not found");
        }
        List<Pending<Finding>> pending = new ArrayList<>();
        for (URI router : routers) {
            Pending<Finding> result = waiter.world().pending();
            pending.add(result);
            waiter.world().spawn("router check", () -> result.complete(ask(router, http, waiter.timeout())));
        }
        waiter.until(() -> pending.stream().allMatch(Pending::isDone));
        List<String> details = new ArrayList<>();
        List<Status> statuses = new ArrayList<>();
        for (int i = 0; i < routers.size(); i++) {
            Finding one = pending.get(i).await(Duration.ZERO).orElse(new Finding(Status.FAILED, "no answer in time"));
            statuses.add(one.status());
            // The rest of the URL may hold a token.
            URI router = routers.get(i);
            details.add(router.getHost() + (router.getPort() < 0 ? "" : ":" + router.getPort()) + ": " + one.summary());
        }
        long working = statuses.stream().filter(Status.OK::equals).count();
        String summary = working + " of " + routers.size() + " delegated routers sent a list of providers";
        if (working == routers.size()) {
            return new Finding(Status.OK, summary, details);
        }
        return new Finding(
                statuses.stream().allMatch(Status.FAILED::equals) ? Status.FAILED : Status.WARNING,
                summary + "; check the URL and this network's proxy settings",
                details);
    }

    /** Asks for the formats that a retrieval asks for. Both begin with an object, but a stream of no records is empty. */
    private static Finding ask(URI router, TimedFetcher http, Duration timeout) {
        URI url = URI.create(router.toString().replaceFirst("/+$", "") + PATH);
        try {
            AtomicInteger first = new AtomicInteger(-1);
            http.stream(
                    new WebQuestion(url, ip -> true, RESPONSE_BYTES_MAX, Optional.empty()),
                    "application/x-ndjson, application/json",
                    timeout,
                    body -> first.set(firstVisibleByte(body)));
            return first.get() == '{' || first.get() < 0
                    ? new Finding(Status.OK, first.get() < 0 ? "answered without any provider" : "answered with JSON")
                    : new Finding(
                            Status.FAILED,
                            "its response is not a list of providers; a captive portal may have sent it");
        } catch (PeerException e) {
            return e.getCause() instanceof HttpStatusException refusal && refusal.status() == NOT_FOUND
                    ? new Finding(Status.WARNING, "status 404, so it knows no provider or is not a router")
                    : new Finding(Status.FAILED, String.valueOf(e.getMessage()));
        }
    }

    private static int firstVisibleByte(InputStream body) throws IOException {
        int next = body.read();
        while (next >= 0 && Character.isWhitespace(next)) {
            next = body.read();
        }
        return next;
    }
}
