/**
 * Reads the contents of a transfer from local folders, and writes downloads into them. IPFS and torrents use the same
 * rules for names and partial files.
 */
@NullMarked
package dev.starling.internal.transfer.disk;

import org.jspecify.annotations.NullMarked;
