/** How a space opens a document whose transactions it stores and replicates itself. */
@NullMarked
package dev.starling.internal.documents.commits;

import org.jspecify.annotations.NullMarked;
