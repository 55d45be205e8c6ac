package dev.starling.topics;

import dev.starling.config.GossipConfig;
import dev.starling.internal.host.problems.Limit;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.peer.protocol.ProtocolHost;

/** Reports what the limits of topics drop or refuse. Thread-safe. */
final class TopicLimits {
    private final ProtocolHost host;
    private final GossipConfig.Limits limits;

    TopicLimits(ProtocolHost host, GossipConfig.Limits limits) {
        this.host = host;
        this.limits = limits;
    }

    void onMessagesTooLong(String topic, int bytesMax, int count) {
        report(
                count,
                new Limit(
                        "topic-message-size",
                        "dropped a message in " + topic,
                        bytesMax + " bytes",
                        "set the same size on all members (TopicOptions.messageBytesMax)"));
    }

    void onRpcTooLong() {
        report(
                1,
                new Limit(
                        "topic-rpc-size",
                        "skipped a neighbour's topic messages",
                        limits.rpcBytesMax() + " bytes at once",
                        "set the same size on all members (GossipConfig.Limits.messageBytesMax)"));
    }

    void onUnvalidated(String topic, int count) {
        report(
                count,
                new Limit(
                        "topic-validation",
                        "dropped a message in " + topic + " without validating it",
                        limits.validatingMax() + " waiting messages, " + (limits.cacheBytesMax() >> 20)
                                + " MiB, or 30 s without a verdict",
                        "make the validator faster, or publish more slowly (GossipConfig.Limits.validatingMax)"));
    }

    void onSlowSubscriber(String topic) {
        report(
                1,
                new Limit(
                        "topic-subscriber",
                        "dropped a message in " + topic + " for a subscriber",
                        "4096 waiting messages or 16 MiB",
                        "make the subscriber's handler faster, or pass the messages to another thread"));
    }

    void onSlowNeighbour() {
        report(
                1,
                new Limit(
                        "topic-neighbour-queue",
                        "did not send a topic message to a slow neighbour",
                        (OutboundStream.MESSAGES_BYTES_MAX >> 20) + " MiB of waiting messages",
                        "let publishers wait for the result of Topic.publish"));
    }

    void onSubscriptionRefused() {
        report(
                1,
                new Limit(
                        "topic-subscriptions",
                        "ignored a neighbour's subscription to a topic that this peer has not joined",
                        limits.topicsPerPeer() + " for each neighbour",
                        "this loses no message, but the limit can be raised (GossipConfig.Limits.topicsPerPeer)"));
    }

    void onNeighbourRefused() {
        report(
                1,
                new Limit(
                        "topic-neighbours",
                        "did not accept a peer as a neighbour for topics",
                        limits.neighbours() + " neighbours",
                        "raise it (GossipConfig.Limits.neighbours)"));
    }

    private void report(int events, Limit limit) {
        InternalHost.of(host)
                .problems()
                .limits()
                .reached(limit, events, host.eventLoop().nowNs());
    }
}
