/** The file transfers of Gnutella and Napster. */
@NullMarked
package dev.starling.programs.transfer;

import org.jspecify.annotations.NullMarked;
