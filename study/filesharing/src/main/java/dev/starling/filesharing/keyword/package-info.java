/** The keyword search in file names that Gnutella and Napster have in common. */
@NullMarked
package dev.starling.filesharing.keyword;

import org.jspecify.annotations.NullMarked;
