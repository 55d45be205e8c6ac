/**
 * Documents that the people of a peer-to-peer network change together, with no server that has to stay. See docs/protocol/documents.md.
 *
 * <pre>
 *   {@link dev.starling.documents.Documents}.on(peer).open("plan", secret) ── {@link dev.starling.documents.OpenDocument}
 *        updates, sealed: gossipsub            ─► everybody who has it open
 *        what was missed: a stream of our own  ◄► any neighbour
 * </pre>
 */
@NullMarked
package dev.starling.documents;

import org.jspecify.annotations.NullMarked;
