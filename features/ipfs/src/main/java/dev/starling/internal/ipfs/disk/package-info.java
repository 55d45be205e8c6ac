/** Reads IPFS content from local folders, writes downloads into them, and stores blocks in a folder. */
@NullMarked
package dev.starling.internal.ipfs.disk;

import org.jspecify.annotations.NullMarked;
