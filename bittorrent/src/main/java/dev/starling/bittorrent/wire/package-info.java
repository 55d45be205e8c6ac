/**
 * What BitTorrent's peers say to each other on a stream (BEP 3, 6, 10).
 *
 * <pre>
 *  68 bytes: 19 "BitTorrent protocol" | flags 8 | info-hash 20 | peer id 20      both sides
 *  then     length u32 | kind u8 | …                                            length 0 keeps the stream alive
 * </pre>
 */
@NullMarked
package dev.starling.bittorrent.wire;

import org.jspecify.annotations.NullMarked;
