package dev.starling.net.tunnel;

import java.time.Duration;
import java.util.function.Consumer;

/** The parts and settings of {@link Tunnels} that one exposed or remote service uses. */
record TunnelContext(Consumer<TunnelEvent> events, TunnelStreams streams, Duration resumeTimeout) {}
