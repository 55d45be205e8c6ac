/**
 * Shared documents that peers edit together without a server.
 *
 * <p>{@link dev.starling.documents.Documents} opens a document on a peer, and
 * {@link dev.starling.documents.OpenDocument} reads and edits it. Encrypted updates travel in a GossipSub topic, and a
 * peer fetches the updates that it missed from any neighbour. {@link dev.starling.documents.History} adds messages in
 * causal order, {@link dev.starling.documents.Presence} adds ephemeral state, and
 * {@link dev.starling.documents.BrowserRooms} serves Yjs clients. See docs/protocol/documents.md.
 *
 * <pre>{@code
 * try (OpenDocument plan = Documents.on(peer).open("plan", "secret")) {
 *     plan.edit(document -> document.text("notes").insert(0, "Bread"));
 *     boolean replicated = plan.awaitSynced(Duration.ofSeconds(10));
 * }
 * }</pre>
 */
@NullMarked
package dev.starling.documents;

import org.jspecify.annotations.NullMarked;
