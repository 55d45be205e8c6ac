/**
 * uTP (BEP 29): reliable byte streams over UDP that yield to other traffic.
 *
 * <pre>
 *  SYN id r, seq 1 ───►                            the acceptor sends with id r, the initiator with r + 1
 *                  ◄─── STATE seq s, ack 1         s is the number of the acceptor's first DATA
 *  DATA seq 2, ack s − 1 ───►                      this validates the initiator's address
 * </pre>
 *
 * <p>A {@link dev.starling.internal.torrent.utp.UtpMachine} manages all streams of one port. Each {@code UtpStream} limits
 * its data in flight so that the queuing delay stays below 100 ms ({@code Ledbat}, RFC 6817).
 */
@NullMarked
package dev.starling.internal.torrent.utp;

import org.jspecify.annotations.NullMarked;
