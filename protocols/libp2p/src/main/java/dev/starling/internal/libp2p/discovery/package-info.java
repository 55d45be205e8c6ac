/**
 * Peer discovery through DNS: multicast DNS on the local link (libp2p discovery/mdns.md, RFC 6762, RFC 6763) and the
 * resolution of names in bootstrap lists (libp2p addressing, {@code /dnsaddr}). See docs/protocol/mdns.md.
 *
 * <pre>
 *   {@link dev.starling.internal.libp2p.discovery.MdnsMachine}           {@link dev.starling.internal.libp2p.discovery.DnsaddrMachine}, one per resolution
 *
 *   Attach(link)                        Ask(/dnsaddr/x/p2p/P)
 *     | query now, then 1 s, 2 s, 4 s …   | Lookup(TXT _dnsaddr.x) … Lookup(A host) …
 *     | announce twice                    | Texts, Addresses, NoAnswer
 *     v                                   v
 *   Found, Lost  …  Stop: goodbye       Done(addresses, problems)
 * </pre>
 *
 * <p>Two parts of mDNS are not implemented. Probing for name conflicts (RFC 6762 §8.1) is unnecessary, because names
 * consist of 36 random characters. Unicast responses (§5.4, §6.7) would allow reflection attacks.
 */
@NullMarked
package dev.starling.internal.libp2p.discovery;

import org.jspecify.annotations.NullMarked;
