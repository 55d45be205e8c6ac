/**
 * The values with which two replicas find and transfer their difference. {@link dev.starling.document.Updates} computes them for a
 * document. See docs/protocol/documents.md, section 4.
 *
 * <p><b>Low-level API.</b> It stays compatible, but applications rarely need it.
 */
@NullMarked
package dev.starling.document.sync;

import org.jspecify.annotations.NullMarked;
