/**
 * Discovery on real sockets. {@link dev.starling.net.discovery.MdnsService} runs multicast DNS with one socket per
 * interface and address family, and checks the interfaces every 10 s. {@link dev.starling.net.discovery.DnsResolver}
 * resolves the names in multiaddrs on a Netty event loop, over UDP and, for truncated responses, TCP.
 */
@NullMarked
package dev.starling.net.discovery;

import org.jspecify.annotations.NullMarked;
