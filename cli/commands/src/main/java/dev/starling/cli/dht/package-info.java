/** The commands that use the Kademlia DHT to find peers, content providers and IPNS names. */
@NullMarked
package dev.starling.cli.dht;

import org.jspecify.annotations.NullMarked;
