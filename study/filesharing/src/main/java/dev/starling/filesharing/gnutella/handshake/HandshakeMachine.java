package dev.starling.filesharing.gnutella.handshake;

import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import dev.starling.filesharing.gnutella.GnutellaConfig.Role;
import dev.starling.internal.core.http.Head;
import dev.starling.internal.core.http.Head.LineEnd;
import dev.starling.internal.core.http.HeadReader;
import dev.starling.internal.core.http.HttpException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The state machine of one side of a Gnutella handshake. After the handshake, it passes bytes through unchanged. The
 * package documentation shows the exchange.
 */
public final class HandshakeMachine implements Machine<LayerInput, LayerOutput<Agreed>> {
    /** The time within which the handshake must complete. */
    public static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final String CONNECT_04 = "GNUTELLA CONNECT/0.4";
    private static final String OK_04 = "GNUTELLA OK";
    private static final String CONNECT_06 = "GNUTELLA CONNECT/0.6";
    /** The specification asks a servent to respond to a later version with its own. */
    private static final Pattern CONNECT_06_OR_LATER =
            Pattern.compile("GNUTELLA CONNECT/(0\\.([6-9]|[1-9]\\d+)|[1-9]\\d*\\.\\d+)");

    private static final String OK_06 = "GNUTELLA/0.6 200 OK";
    private static final String STATUS_06 = "GNUTELLA/0.6 ";

    private enum Step {
        BEFORE,
        HEAD,
        ANSWER,
        LAST,
        DONE,
        FAILED
    }

    /**
     * The optional features that a side advertises in addition to its role.
     *
     * @param deflate whether it accepts compressed messages, and compresses its own if the remote peer accepts them
     * @param inTurn whether it uses dynamic querying
     * @param remote the remote peer's observed address for the {@code Remote-IP} header, or empty to omit the header
     */
    public record Manners(boolean deflate, boolean inTurn, Optional<IpAddress> remote) {
        /** No optional features. */
        public static final Manners PLAIN = new Manners(false, false, Optional.empty());
    }

    private static final String DEFLATE = "deflate";

    private final boolean initiator;
    private final Standing self;
    private final Manners features;
    private final String userAgent;
    private final Map<String, String> extraHeaders = new TreeMap<>();
    private Optional<Head> remoteHead = Optional.empty();
    private String program = "";
    private boolean theyInflate;
    private boolean theyDeflate;
    private boolean weDeflate;
    private final HeadReader reader = new HeadReader();
    private Step step = Step.BEFORE;
    private Role other = Role.SERVENT;
    private boolean ultrapeerNeeded;
    private List<Endpoint> tries = List.of();
    private long deadlineNs = Env.NEVER;

    /**
     * Creates one side of a handshake without optional features.
     *
     * @param userAgent the {@code User-Agent} value, as name/version
     */
    public HandshakeMachine(boolean initiator, Standing self, String userAgent) {
        this(initiator, self, userAgent, Manners.PLAIN);
    }

    /** Creates one side of a handshake with the given optional features. */
    public HandshakeMachine(boolean initiator, Standing self, String userAgent, Manners features) {
        this.initiator = initiator;
        this.self = self;
        this.userAgent = userAgent;
        this.features = features;
    }

    /** Adds a header to the first block that this side sends in protocol 0.6. Call it before the handshake begins. */
    public void addHeader(String name, String value) {
        extraHeaders.put(name, value);
    }

    /** Returns a header of the remote peer's first block. */
    public Optional<String> remoteHeader(String name) {
        return remoteHead.flatMap(head -> head.value(name));
    }

    /** Returns the remote peer's {@code User-Agent}, or an empty string if it sent none. */
    public String program() {
        return program;
    }

    /** Returns whether the data sent after the handshake is a zlib stream. */
    public boolean sendsDeflated() {
        return weDeflate;
    }

    /** Returns whether the data received after the handshake is a zlib stream. */
    public boolean receivesDeflated() {
        return theyDeflate;
    }

    /**
     * Returns the ultrapeers from the remote peer's {@code X-Try-Ultrapeers} header, which mainly accompanies a
     * refusal.
     */
    public List<Endpoint> tries() {
        return tries;
    }

    @Override
    public long deadlineNs() {
        return deadlineNs;
    }

    @Override
    public void handle(LayerInput input, Env<? super LayerOutput<Agreed>> env) {
        if (step == Step.FAILED) {
            return;
        }
        switch (input) {
            case LayerInput.Begin in -> begin(env);
            case LayerInput.FromBelow in -> onData(in.data(), env);
            case LayerInput.FromAbove in -> env.out(new LayerOutput.Down<>(in.data()));
            case LayerInput.EndBelow in -> {
                if (step == Step.DONE) {
                    env.out(new LayerOutput.End<>());
                } else {
                    fail("closed", "the other side closed during the handshake", env);
                }
            }
            case LayerInput.EndAbove in -> {}
            case LayerInput.Tick in -> {
                if (env.nowNs() >= deadlineNs) {
                    fail("timeout", "no handshake within " + TIMEOUT.toSeconds() + " s", env);
                }
            }
        }
    }

    private void begin(Env<? super LayerOutput<Agreed>> env) {
        deadlineNs = env.nowNs() + TIMEOUT.toNanos();
        step = initiator ? Step.ANSWER : Step.HEAD;
        if (initiator && self.role() == Role.SERVENT) {
            send(new Head(CONNECT_04), LineEnd.LF, env);
        } else if (initiator) {
            send(headers(CONNECT_06), LineEnd.CR_LF, env);
        }
    }

    private void onData(ByteBuffer data, Env<? super LayerOutput<Agreed>> env) {
        while (step != Step.DONE && step != Step.FAILED && data.hasRemaining()) {
            Head head;
            try {
                head = reader.read(data);
            } catch (HttpException e) {
                fail("bad-head", String.valueOf(e.getMessage()), env);
                return;
            }
            if (head != null) {
                onHead(head, env);
            }
        }
        if (step == Step.DONE && data.hasRemaining()) {
            env.out(new LayerOutput.Up<>(data));
        }
    }

    private void onHead(Head head, Env<? super LayerOutput<Agreed>> env) {
        remoteHead = Optional.of(remoteHead.orElse(head));
        tries = addresses(head.value("X-Try-Ultrapeers").orElse(""));
        program = head.value("User-Agent").orElse(program);
        theyInflate |=
                features.deflate && head.value("Accept-Encoding").orElse("").contains(DEFLATE);
        theyDeflate = head.value("Content-Encoding").orElse("").equalsIgnoreCase(DEFLATE);
        switch (step) {
            case HEAD -> onRequest(head, env);
            case ANSWER -> onResponse(head, env);
            case LAST -> {
                if (accepted(head, env)) {
                    // An initiator without links becomes a leaf in this block if no further ultrapeer is needed.
                    done(leafHead(head) ? Role.LEAF : other, head, env);
                }
            }
            case BEFORE, DONE, FAILED -> throw new IllegalStateException("unexpected header block in step " + step);
        }
    }

    private static boolean leafHead(Head head) {
        return head.value("X-Ultrapeer").filter("false"::equalsIgnoreCase).isPresent();
    }

    private void onRequest(Head head, Env<? super LayerOutput<Agreed>> env) {
        if (head.line().equals(CONNECT_04)) {
            if (self.role() != Role.SERVENT || !self.hasPeerSlot()) {
                fail("refused", "no free slot for a servent of protocol 0.4", env);
                return;
            }
            send(new Head(OK_04), LineEnd.LF, env);
            done(Role.SERVENT, head, env);
        } else if (CONNECT_06_OR_LATER.matcher(head.line()).matches() && self.role() != Role.SERVENT) {
            other = head.says("X-Ultrapeer") ? Role.ULTRAPEER : Role.LEAF;
            ultrapeerNeeded = self.needsUltrapeer();
            boolean asUltrapeer = other == Role.ULTRAPEER && self.hasPeerSlot();
            boolean asLeaf = self.hasLeafSlot() && (other == Role.LEAF || !ultrapeerNeeded);
            if (asUltrapeer || asLeaf) {
                send(
                        withContentEncoding(
                                headers(OK_06).with("X-Ultrapeer-Needed", ultrapeerNeeded ? "True" : "False")),
                        LineEnd.CR_LF,
                        env);
                step = Step.LAST;
            } else {
                send(refusal(), LineEnd.CR_LF, env);
                fail("refused", "no free slot for " + (other == Role.LEAF ? "a leaf" : "an ultrapeer"), env);
            }
        } else {
            fail("bad-head", "unsupported handshake request", env);
        }
    }

    private void onResponse(Head head, Env<? super LayerOutput<Agreed>> env) {
        if (self.role() == Role.SERVENT) {
            if (head.line().equals(OK_04)) {
                done(Role.SERVENT, head, env);
            } else {
                fail("refused", "the response is not a protocol 0.4 handshake", env);
            }
            return;
        }
        if (!accepted(head, env)) {
            return;
        }
        other = head.says("X-Ultrapeer") ? Role.ULTRAPEER : Role.LEAF;
        boolean advised = head.value("X-Ultrapeer-Needed")
                .filter("false"::equalsIgnoreCase)
                .isPresent();
        boolean free = self.leaves() == 0 && self.ultrapeers() == 0;
        Role now = self.role() == Role.ULTRAPEER && advised && free ? Role.LEAF : self.role();
        send(
                withContentEncoding(new Head(OK_06).with("X-Ultrapeer", now == Role.ULTRAPEER ? "True" : "False")),
                LineEnd.CR_LF,
                env);
        step = Step.DONE;
        deadlineNs = Env.NEVER;
        env.out(new LayerOutput.Ready<>(new Agreed(now, other, head)));
    }

    private boolean accepted(Head head, Env<? super LayerOutput<Agreed>> env) {
        if (head.line().startsWith(STATUS_06 + "200")) {
            return true;
        }
        fail(
                "refused",
                head.line().startsWith(STATUS_06) ? head.line() : "the response is not a protocol 0.6 handshake",
                env);
        return false;
    }

    private void done(Role theirs, Head head, Env<? super LayerOutput<Agreed>> env) {
        step = Step.DONE;
        deadlineNs = Env.NEVER;
        env.out(new LayerOutput.Ready<>(new Agreed(self.role(), theirs, head)));
    }

    private Head headers(String line) {
        boolean ultrapeer = self.role() == Role.ULTRAPEER;
        Head head = new Head(line)
                .with("User-Agent", userAgent)
                .with("X-Ultrapeer", ultrapeer ? "True" : "False")
                .with("X-Query-Routing", "0.1")
                .with("Pong-Caching", "0.1")
                .with("Bye-Packet", "0.1")
                .with("X-Max-TTL", "4");
        if (ultrapeer) {
            head = head.with("X-Degree", String.valueOf(self.ultrapeersMax()));
            // gtk-gnutella leaves require both a high degree and dynamic querying.
            head = features.inTurn ? head.with("X-Dynamic-Querying", "0.1") : head;
        }
        if (features.deflate) {
            head = head.with("Accept-Encoding", DEFLATE);
        }
        if (features.remote.isPresent()) {
            head = head.with("Remote-IP", features.remote.get().toString());
        }
        return withExtraHeaders(head.with("Listen-IP", self.listen().toString()));
    }

    private Head withExtraHeaders(Head standard) {
        Head head = standard;
        for (Map.Entry<String, String> header : extraHeaders.entrySet()) {
            head = head.with(header.getKey(), header.getValue());
        }
        return head;
    }

    /** Adds {@code Content-Encoding} to the last outgoing header block if the messages after it will be compressed. */
    private Head withContentEncoding(Head last) {
        weDeflate = theyInflate;
        return weDeflate ? last.with("Content-Encoding", DEFLATE) : last;
    }

    private Head refusal() {
        Head head = withExtraHeaders(new Head(STATUS_06 + "503 Service Unavailable"));
        return self.others().isEmpty()
                ? head
                : head.with(
                        "X-Try-Ultrapeers",
                        self.others().stream().map(Endpoint::toString).collect(Collectors.joining(",")));
    }

    /** Parses an untrusted address list, skipping invalid entries and those beyond the limit. */
    private static List<Endpoint> addresses(String text) {
        List<Endpoint> found = new ArrayList<>();
        for (String one : text.split(",", -1)) {
            Optional<Endpoint> address = address(one.strip());
            if (address.isPresent() && found.size() < Standing.OTHERS_MAX) {
                found.add(address.get());
            }
        }
        return List.copyOf(found);
    }

    private static Optional<Endpoint> address(String text) {
        try {
            return Optional.of(Endpoint.parse(text));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static void send(Head head, LineEnd end, Env<? super LayerOutput<Agreed>> env) {
        env.out(new LayerOutput.Down<>(ByteBuffer.wrap(head.encode(end).backingArray())));
    }

    private void fail(String code, String reason, Env<? super LayerOutput<Agreed>> env) {
        step = Step.FAILED;
        deadlineNs = Env.NEVER;
        env.out(new LayerOutput.Fail<>(code, reason));
    }
}
