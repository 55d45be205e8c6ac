/** The file transfers of Gnutella and Napster. */
@NullMarked
package dev.starling.filesharing.transfer;

import org.jspecify.annotations.NullMarked;
