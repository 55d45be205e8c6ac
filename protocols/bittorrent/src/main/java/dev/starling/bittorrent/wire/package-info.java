/**
 * The BitTorrent peer wire protocol (BEP 3, 6, 10) and Message Stream Encryption.
 *
 * <pre>
 *  68 bytes: 19 "BitTorrent protocol" | flags 8 | info-hash 20 | peer id 20      from both sides
 *  then     length u32 | type u8 | …                                            length 0 is a keep-alive
 * </pre>
 *
 * <p><b>Low-level API.</b> It stays compatible, but applications rarely need it.
 */
@NullMarked
package dev.starling.bittorrent.wire;

import org.jspecify.annotations.NullMarked;
