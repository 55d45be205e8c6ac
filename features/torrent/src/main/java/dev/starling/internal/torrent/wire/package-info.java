/**
 * The BitTorrent peer wire protocol (BEP 3, 6, 10) and Message Stream Encryption.
 *
 * <pre>
 *  68 bytes: 19 "BitTorrent protocol" | flags 8 | info-hash 20 | peer id 20      from both sides
 *  then     length u32 | type u8 | …                                            length 0 is a keep-alive
 * </pre>
 */
@NullMarked
package dev.starling.internal.torrent.wire;

import org.jspecify.annotations.NullMarked;
