/**
 * Discovery on real sockets. {@link dev.starling.internal.sockets.discovery.MdnsService} runs multicast DNS with one socket per
 * interface and address family, and checks the interfaces every 10 s. {@link dev.starling.internal.sockets.discovery.DnsResolver}
 * resolves the names in multiaddrs on a Netty event loop, over UDP and, for truncated responses, TCP.
 */
@NullMarked
package dev.starling.internal.sockets.discovery;

import org.jspecify.annotations.NullMarked;
