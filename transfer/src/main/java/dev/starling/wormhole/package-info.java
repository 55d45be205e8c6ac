/**
 * How two people who share a short code find each other and send files, as magic-wormhole does (docs/protocol/wormhole.md).
 *
 * <pre>
 *   WormholeMachine ── texts ──► MailboxServer ◄── texts ── WormholeMachine      by the code's number; what they say is sealed
 *        │ keys                                                  │ keys
 *        └─ TransitKeys, Records ── bytes, perhaps by way of a RelayDesk ── TransitKeys, Records ─┘
 * </pre>
 */
@NullMarked
package dev.starling.wormhole;

import org.jspecify.annotations.NullMarked;
