package dev.starling.testbed.web;

import dev.starling.internal.http.site.LocalCall;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** A client for the HTTP API of a testbed that runs in another process on this machine. */
public final class Remote {
    /** An HTTP response. */
    public record Answer(int status, String json) {}

    private final LocalCall call;

    private Remote(LocalCall call) {
        this.call = call;
    }

    /**
     * Creates a client for the URL that the testbed printed.
     *
     * @throws IllegalArgumentException if the address is not such a URL
     */
    public static Remote of(String address) {
        return new Remote(LocalCall.fromUrl(address));
    }

    /**
     * Executes a command line.
     *
     * @throws IOException if the testbed does not respond
     */
    public Answer control(String command) throws IOException {
        byte[] body = JsonBytes.object(json -> json.writeStringProperty("command", command));
        return toAnswer(call.post("/api/control", new String(body, StandardCharsets.UTF_8)));
    }

    /**
     * Requests the recent traces.
     *
     * @throws IOException if the testbed does not respond
     */
    public Answer traces() throws IOException {
        return toAnswer(call.get("/api/traces"));
    }

    /**
     * Requests one trace.
     *
     * @param id the trace ID, of letters, digits and hyphens
     * @throws IOException if the testbed does not respond
     */
    public Answer trace(String id) throws IOException {
        return toAnswer(call.get("/api/trace/" + id));
    }

    private static Answer toAnswer(LocalCall.Answer answer) {
        return new Answer(answer.status(), answer.body());
    }

    /** Returns the address without the token. */
    @Override
    public String toString() {
        return call.toString();
    }
}
