package dev.starling.reach;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.path.PathTalk;
import dev.starling.peer.PeerException;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamUse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Whether one connection still leads anywhere.
 *
 * <pre>
 *   ASKED --answer, or any other sign of life--> over
 *     | none for as long as one takes: the connection counts as silent, another is looked for
 *   SILENT --answer--> over
 *     | another connection with the peer, on which it answers that all its loops have gone round
 *   PROVEN: ours has gone round, too, and still nothing: new streams go elsewhere, open ones are told
 * </pre>
 *
 * Without another connection nothing ends: that is left to the time-outs of the transport. On the home loop, except where it says otherwise.
 */
final class Doubt {
    private static final long MS = 1_000_000L;
    /** A lost packet is sent again after 200 ms, and after 400 ms more: so long silence is no proof. */
    private static final long PROOF_NS = 850 * MS;
    /** Nor is it while what was written may still be on its way, at 64 kB a second. */
    private static final long BYTE_NS = 1_000_000_000L / 64_000;

    /** An answer that takes longer may have waited for a busy loop. */
    private static final long SLOW_NS = 250 * MS;

    private static final int ASKED_BESIDE_MAX = 4;
    private static final long FIRST_PAUSE_NS = 500 * MS;
    private static final long LONGEST_PAUSE_NS = 30_000 * MS;
    private static final Duration FOUND_WITHIN = Duration.ofSeconds(3);

    private final LostWays ways;
    private final ProtocolHost host;
    private final HostConnection connection;
    private final LinkLoop home;
    private final LinkLoop.Timer next;
    private long askedNs;
    private long searchNs;
    private long pauseNs = FIRST_PAUSE_NS;
    private boolean silent;
    private boolean over;
    /** Those that were opened for this. */
    private final List<HostConnection> spare = new ArrayList<>(1);

    private int asksBeside;
    private boolean found;
    /** From when on silence is a proof; never, until the question has left. */
    private long proofNs = Env.NEVER;
    /** When the first slow answer came on another connection. */
    private long slowNs = Env.NEVER;
    /** How often the connection had given a sign of life when it was asked; on its loop. */
    private long signs;

    Doubt(LostWays ways, ProtocolHost host, HostConnection connection) {
        this.ways = ways;
        this.host = host;
        this.connection = connection;
        home = host.home();
        next = home.timer(this::look);
    }

    /** What is asked, and answered with the same. */
    enum Word {
        /** Does this connection lead to you? Answered at once. */
        THERE,
        /** Are you just busy? Answered once all loops that hold connections have gone round, and have said there what they had to say. */
        AWAKE;

        ByteBuffer framed() {
            return PathTalk.framed(Bytes.of((byte) (ordinal() + 1)));
        }

        static boolean isAwake(ByteBuffer message) {
            return message.hasRemaining() && message.get(message.position()) == AWAKE.ordinal() + 1;
        }
    }

    long number() {
        return connection.number();
    }

    PeerId remote() {
        return connection.remote();
    }

    boolean isSilent() {
        return silent;
    }

    void begin() {
        askedNs = home.nowNs();
        again();
        connection.loop().execute(() -> {
            signs = connection.traffic().signs();
            // From when it is really said: this loop may be late, too.
            long provenNs = connection.loop().nowNs()
                    + PROOF_NS
                    + BYTE_NS * connection.traffic().unansweredBytes();
            home.execute(() -> proofNs = provenNs);
            ask(connection, new Question(Word.THERE, this::answered, this::end));
        });
    }

    /** There is a further reason: how long to wait is looked at anew. */
    void again() {
        if (!silent && !over) {
            next.at(askedNs + connection.traffic().patienceNs(ways.answers.usualNs(home.nowNs())));
        }
    }

    /** Asks without a doubt, which comes of it where nothing is heard. On the connection's loop. */
    static void greet(HostConnection on) {
        OpenedStream stream = on.open(List.of(LostWays.PROTOCOL), StreamUse.of(new PathTalk()));
        stream.write(Word.THERE.framed());
        stream.finish();
    }

    private static void ask(HostConnection on, Question question) {
        on.open(List.of(LostWays.PROTOCOL), new StreamUse<>(new PathTalk(), question));
    }

    /** One question. On the loop of its connection; tells on the home loop. */
    private final class Question implements StreamUse.Result<Boolean> {
        private final Word word;
        private final Runnable answered;
        private final Runnable ended;

        Question(Word word, Runnable answered, Runnable ended) {
            this.word = word;
            this.answered = answered;
            this.ended = ended;
        }

        @Override
        public void opened(OpenedStream open) {
            open.write(word.framed());
            open.finish();
        }

        @Override
        public void received(ByteBuffer answer) {
            home.execute(answered);
        }

        @Override
        public void ended(String code, String reason) {
            home.execute(ended);
        }
    }

    private void answered() {
        connection.traffic().answeredAfter(home.nowNs() - askedNs);
        ways.answers.took(home.nowNs() - askedNs, home.nowNs());
        end();
    }

    /** It is answered, or nobody has to know any more. */
    void end() {
        if (!over) {
            over = true;
            next.at(Env.NEVER);
            connection.traffic().silent(false);
            ways.over(connection);
            if (!found) {
                spare.forEach(HostConnection::close);
            }
        }
    }

    void lookSoon() {
        if (silent && !over) {
            searchNs = home.nowNs();
            next.at(searchNs);
        }
    }

    private void look() {
        if (over) {
            return;
        }
        long nowNs = home.nowNs();
        if (!silent) {
            silent = true;
            searchNs = nowNs;
            connection.traffic().silent(true);
            host.count("way-silent");
            ways.silent(this);
        }
        if (found) {
            return;
        }
        if (nowNs >= searchNs) {
            if (search()) {
                searchNs = nowNs + pauseNs;
                pauseNs = Math.min(2 * pauseNs, LONGEST_PAUSE_NS);
            } else {
                searchNs = nowNs + FIRST_PAUSE_NS;
            }
        }
        next.at(searchNs);
    }

    /** Looks for another connection, beside this one; false where it has to wait for its turn. */
    private boolean search() {
        List<Multiaddr> to = ways.waysTo(connection);
        // Whoever is not to be found comes himself.
        if (to.isEmpty()) {
            return true;
        }
        if (!ways.beginsSearch(connection)) {
            return false;
        }
        connect(to);
        return true;
    }

    private void connect(List<Multiaddr> to) {
        host.connectDirectly(
                remote(),
                to,
                /* meeting= */ false,
                FOUND_WITHIN,
                new ProtocolHost.Answer() {
                    @Override
                    public void connected(HostConnection another) {
                        ways.endsSearch(remote());
                        host.count("way-found-again");
                        if (over && !found) {
                            another.close();
                        } else {
                            spare.add(another);
                        }
                    }

                    @Override
                    public void failed(PeerException why) {
                        ways.endsSearch(remote());
                        host.count("way-not-found-again");
                    }
                });
    }

    /** There is another connection with the same peer: does it answer there? */
    void beside(HostConnection other) {
        if (over || asksBeside >= ASKED_BESIDE_MAX) {
            return;
        }
        asksBeside++;
        long sinceNs = home.nowNs();
        other.loop()
                .execute(() ->
                        ask(other, new Question(Word.AWAKE, () -> answeredOn(other, sinceNs), () -> asksBeside--)));
    }

    /** @param sinceNs when it was asked there: a late answer to an early question proves nothing */
    private void answeredOn(HostConnection other, long sinceNs) {
        if (over || !silent) {
            return;
        }
        if (!found) {
            // What is open may still come back to life; nobody begins anything on it.
            found = true;
            connection.close();
            ways.found(other);
            if (!connection.relayed()) {
                ways.lostDirect(remote());
            }
        }
        if (proofNs > sinceNs) {
            home.timer(() -> beside(other)).at(Math.clamp(proofNs, home.nowNs(), home.nowNs() + PROOF_NS));
        } else if (home.nowNs() - sinceNs > SLOW_NS && sinceNs < slowNs) {
            // Who has just woken up answers everywhere at once, and the other answer may still be on its way.
            slowNs = Math.min(slowNs, home.nowNs());
            home.timer(() -> beside(other)).at(home.nowNs() + LostWays.ROUND_NS);
        } else if (connection.relayed()) {
            // The relay may be the one who is busy. Where it is silent as well, it is in doubt itself.
            ways.relayOf(connection)
                    .ifPresent(relay ->
                            relay.loop().execute(() -> ask(relay, new Question(Word.AWAKE, this::giveUp, () -> {}))));
        } else {
            giveUp();
        }
    }

    /** The other side is awake, and has nothing for us on this connection; once our own loop has looked as well, that is a proof. */
    private void giveUp() {
        LostWays.afterRound(connection.loop(), () -> {
            if (connection.traffic().signs() == signs) {
                host.count("way-lost");
                connection.abort("way-lost", "its way was gone, and there is another connection with the same peer");
            }
        });
    }
}
