package dev.starling.internal.webrtc.loop;

import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.internal.webrtc.datachannel.Channel;
import dev.starling.internal.webrtc.datachannel.Session;
import dev.starling.internal.webrtc.dtls.DtlsCertificate;
import dev.starling.internal.webrtc.dtls.Fingerprint;
import dev.starling.internal.webrtc.sctp.SctpConfig;
import dev.starling.peer.protocol.LinkLoop;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Drives a session on an event loop: its timer, its flushes and the time limit for connecting. Use it on that loop. */
public abstract sealed class SessionRunner permits AcceptedSession, IceSession {
    /** Receives the events of the session. {@code ended} is also called if the session never connects. */
    public interface Handler extends Session.Listener {
        /** Called after a burst of input and before the next transmission, to act on the events of that burst. */
        void afterBurst();
    }

    final SocketLoop loop;
    private final LinkLoop.Timer timer;
    private final Duration connectTimeout;
    private @Nullable Handler handler;
    private @Nullable Session session;
    private long connectDeadlineNs = Env.NEVER;
    private boolean flushScheduled;
    private boolean ended;

    SessionRunner(SocketLoop loop, Duration connectTimeout) {
        this.loop = loop;
        this.connectTimeout = connectTimeout;
        timer = loop.timer(this::flush);
    }

    /** Sends a datagram of the session. */
    abstract void transmit(byte[] datagram);

    /** Explains why the session has not connected in time. */
    abstract String diagnosis();

    /** Called when the session has connected. */
    void established() {}

    /** Runs the timers of the path below the session, and returns their next deadline. */
    long tickPath() {
        return Env.NEVER;
    }

    /** Frees the path after the last datagram. */
    abstract void release();

    /** Returns the address to which the session sends. It must be connected. */
    public abstract Endpoint remoteAddress();

    /** Returns the address of the session's socket. */
    public abstract Endpoint localAddress();

    /** Returns the fingerprint of the local certificate. */
    public abstract Fingerprint fingerprint();

    final void register(Handler events) {
        handler = events;
        loop.sessions().add(this);
        restartConnectTimeout();
    }

    final void restartConnectTimeout() {
        connectDeadlineNs = loop.env().nowNs() + connectTimeout.toNanos();
        wake();
    }

    final Session createSession(
            boolean client, DtlsCertificate certificate, List<Fingerprint> trusted, SctpConfig config) {
        Events events = new Events();
        Session created = new Session(client, certificate, trusted, config, events, events);
        session = created;
        return created;
    }

    /** Returns the event loop. This may be called from any thread. */
    public final SocketLoop loop() {
        return loop;
    }

    /** Returns the session, which must be connected. Call {@link #wake} after giving it a command. */
    public final Session session() {
        return Objects.requireNonNull(session, "the session has not started");
    }

    /** Returns whether the session has ended. */
    public final boolean hasEnded() {
        return ended;
    }

    /** Schedules {@link Handler#afterBurst} and a transmission. */
    public final void wake() {
        if (!flushScheduled && !ended) {
            flushScheduled = true;
            loop.execute(() -> {
                flushScheduled = false;
                flush();
            });
        }
    }

    private void flush() {
        try {
            if (!ended && loop.env().nowNs() >= connectDeadlineNs) {
                abort(
                        "timeout",
                        "the WebRTC connection was not established within " + connectTimeout.toSeconds() + " s: "
                                + diagnosis());
            }
            if (ended) {
                return;
            }
            Objects.requireNonNull(handler).afterBurst();
            long deadlineNs = Math.min(connectDeadlineNs, tickPath());
            if (session != null) {
                session.flush(loop.env());
                deadlineNs = Math.min(deadlineNs, session.deadlineNs());
            }
            timer.at(ended ? Env.NEVER : deadlineNs);
        } catch (RuntimeException e) {
            broken(e);
        }
    }

    /** Passes a datagram to the session, and returns whether it was new and authentic. */
    final boolean deliver(byte[] datagram) {
        wake();
        try {
            return session().receive(datagram, loop.env());
        } catch (RuntimeException e) {
            broken(e);
            return false;
        }
    }

    private void broken(RuntimeException cause) {
        loop.report(cause);
        abort("internal-error", "the WebRTC session threw " + cause);
    }

    /** Ends the session at once. */
    public final void abort(String code, String reason) {
        if (session == null) {
            end(code, reason);
        } else {
            session.abort(code, reason);
        }
    }

    private void end(String code, String reason) {
        if (!ended) {
            ended = true;
            timer.at(Env.NEVER);
            loop.sessions().remove(this);
            loop.count("ended-" + code);
            release();
            Objects.requireNonNull(handler).ended(code, reason);
        }
    }

    private final class Events implements Session.Wire, Session.Listener {
        private final Handler next = Objects.requireNonNull(handler);

        @Override
        public void transmit(byte[] datagram) {
            SessionRunner.this.transmit(datagram);
        }

        @Override
        public void count(String name) {
            loop.count(name);
        }

        @Override
        public void connected(Fingerprint remote) {
            connectDeadlineNs = Env.NEVER;
            loop.count("connected");
            established();
            next.connected(remote);
        }

        @Override
        public void opened(Channel channel) {
            next.opened(channel);
        }

        @Override
        public void received(Channel channel, byte[] message, boolean text) {
            next.received(channel, message, text);
        }

        @Override
        public void dequeued(Channel channel, int bytes) {
            next.dequeued(channel, bytes);
            wake();
        }

        @Override
        public void closed(Channel channel) {
            next.closed(channel);
        }

        @Override
        public void ended(String code, String reason) {
            end(code, reason);
        }
    }
}
