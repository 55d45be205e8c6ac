/** Serves local web pages, with tokens, origin checks and event streams. */
@NullMarked
package dev.starling.internal.http.site;

import org.jspecify.annotations.NullMarked;
