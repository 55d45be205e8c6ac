/**
 * A CRDT for shared texts, lists, maps and XML, compatible with Yjs 13. Copies that have applied the same updates are
 * equal, whatever the order.
 *
 * <p>Start with {@link dev.starling.document.Document}, which holds {@link dev.starling.document.SharedText},
 * {@link dev.starling.document.SharedArray}, {@link dev.starling.document.SharedMap} and
 * {@link dev.starling.document.XmlFragment}. This package does no IO, never blocks and is not thread-safe. The package
 * {@code dev.starling.documents} replicates a document between peers and guards it with a lock. Text indices count
 * UTF-16 code units. The formats are described in docs/protocol/documents.md.
 *
 * <pre>{@code
 * Document ann = new Document(1);
 * Document ben = new Document(2);
 * ann.text("plan").insert(0, "Hello");
 * ben.apply(ann.encodeDiff(ben.stateVector()));
 * System.out.println(ben.text("plan"));
 * }</pre>
 */
@NullMarked
package dev.starling.document;

import org.jspecify.annotations.NullMarked;
