/**
 * Documents that several people change at the same time and that end equal for all, compatible with Yjs 13. See
 * docs/protocol/documents.md.
 *
 * <pre>
 *   {@link dev.starling.document.Document} ── {@link dev.starling.document.SharedText}, {@link dev.starling.document.SharedArray},
 *                {@link dev.starling.document.SharedMap}, {@link dev.starling.document.XmlFragment}
 *      │ updates, state vectors
 *   another copy of it, here or in a browser
 * </pre>
 */
@NullMarked
package dev.starling.document;

import org.jspecify.annotations.NullMarked;
