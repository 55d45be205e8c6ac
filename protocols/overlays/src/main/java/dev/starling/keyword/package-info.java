/** The keyword search in file names that Gnutella and Napster have in common. */
@NullMarked
package dev.starling.keyword;

import org.jspecify.annotations.NullMarked;
