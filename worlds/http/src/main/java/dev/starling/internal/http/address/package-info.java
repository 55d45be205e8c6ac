/** Lists the addresses of this machine, and converts between those of Starling and of the JDK. */
@NullMarked
package dev.starling.internal.http.address;

import org.jspecify.annotations.NullMarked;
