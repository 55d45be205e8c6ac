/** A page on which people of the same network fetch files and leave some ({@code starling send --page}). */
@NullMarked
package dev.starling.net.page;

import org.jspecify.annotations.NullMarked;
