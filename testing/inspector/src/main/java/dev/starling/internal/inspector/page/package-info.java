/** The inspector's page, live or as one file, and the drawing code and styles that it shares with the testbed. */
@NullMarked
package dev.starling.internal.inspector.page;

import org.jspecify.annotations.NullMarked;
