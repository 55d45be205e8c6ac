/**
 * Provides publish-subscribe messaging with libp2p gossipsub. Every peer that has joined a topic receives the messages
 * that other peers publish to it. Messages are signed by default, and are not stored for peers that join later.
 *
 * <p>Start with {@link dev.starling.topics.Gossip#on(dev.starling.peer.Peer)} and join a
 * {@link dev.starling.topics.Topic}. The peer finds other members among its connections, at the rendezvous points of
 * its seeds, and through any {@link dev.starling.topics.Discovery} that the application adds, such as the DHT.
 *
 * <pre>{@code
 * Topic news = Gossip.on(peer).topic("news");
 * news.subscribe(message -> System.out.println(message.text()));
 * if (news.awaitPeers(1, Duration.ofSeconds(30))) {
 *     news.publish("hello").await(Duration.ofSeconds(10));
 * }
 * }</pre>
 */
@NullMarked
package dev.starling.topics;

import org.jspecify.annotations.NullMarked;
