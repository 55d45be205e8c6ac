/**
 * uTP (BEP 29): byte streams over datagrams that give way to everything else on the line.
 *
 * <pre>
 *  SYN id r, seq 1 ───►                                    the other side sends with r, we with r + 1
 *                  ◄─── STATE seq s, ack 1                 s is the number of its first DATA
 *  DATA seq 2, ack s − 1 ───►  only now does it believe our address
 * </pre>
 *
 * <p>A {@link dev.starling.bittorrent.utp.UtpMachine} has all streams of one port; each {@code UtpStream} keeps what is under way so small that packets wait
 * 100 ms at most in the queues between ({@code Ledbat}, RFC 6817).
 */
@NullMarked
package dev.starling.bittorrent.utp;

import org.jspecify.annotations.NullMarked;
