package dev.starling.simulation;

import dev.starling.dht.Dht;
import dev.starling.documents.Documents;
import dev.starling.documents.OpenDocument;
import dev.starling.identity.Identity;
import dev.starling.internal.host.spi.LogRedirection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerGroup;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.topics.Gossip;
import dev.starling.topics.Topic;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The kinds of data that a peer passes to others in the background. */
enum SharedData {
    GROUP("group message"),
    TOPIC("topic message"),
    DOCUMENT("document edit"),
    RECORD("DHT record");

    final String item;

    SharedData(String item) {
        this.item = item;
    }

    /** Returns a protocol that passes on the warnings of its peer's close. */
    static HostProtocol logLosses(Consumer<String> losses) {
        return new LogRedirection((level, line) -> {
            if (line.startsWith("closed with")) {
                losses.accept(line);
            }
        });
    }

    /** Writes a text without waiting, and returns the action that closes its handle. */
    Runnable write(Peer peer, String text) {
        return switch (this) {
            case GROUP -> {
                PeerGroup group = peer.joinGroup("birds", "nest");
                group.publish(text);
                yield group::close;
            }
            case TOPIC -> {
                Topic topic = Gossip.on(peer).topic("news");
                topic.publish(text);
                yield topic::close;
            }
            case DOCUMENT -> {
                OpenDocument document = Documents.on(peer).open("notes", "secret");
                document.edit(open -> open.text("text").insert(0, text));
                yield document::close;
            }
            case RECORD -> Dht.on(peer).publishName(nameOf(text), "/ipfs/" + text)::cancel;
        };
    }

    /** Starts to read, and returns a test of whether a text has arrived. */
    Predicate<String> read(Peer peer) {
        Set<String> texts = new HashSet<>();
        return switch (this) {
            case GROUP -> {
                peer.joinGroup("birds", "nest").subscribe(message -> texts.add(message.text()));
                yield texts::contains;
            }
            case TOPIC -> {
                Gossip.on(peer).topic("news").subscribe(message -> texts.add(message.text()));
                yield texts::contains;
            }
            case DOCUMENT -> {
                OpenDocument document = Documents.on(peer).open("notes", "secret");
                yield text ->
                        document.withLock(open -> open.text("text").toString().contains(text));
            }
            case RECORD -> {
                Dht dht = Dht.on(peer);
                yield text -> dht.resolveName(nameOf(text).peerId())
                        .await(Duration.ofMinutes(1))
                        .endsWith(text);
            }
        };
    }

    private static Identity nameOf(String text) {
        return Identity.generate(new SplittableRandom(text.hashCode()));
    }
}
