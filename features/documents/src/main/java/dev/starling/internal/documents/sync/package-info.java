/**
 * The values with which two replicas find and transfer their difference. {@link
 * dev.starling.internal.documents.sync.DocumentAccess} computes them for a document. See docs/protocol/documents.md, section 4.
 */
@NullMarked
package dev.starling.internal.documents.sync;

import org.jspecify.annotations.NullMarked;
