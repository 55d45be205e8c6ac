/** Exports a room's page as static files. */
@NullMarked
package dev.starling.internal.documents.web;

import org.jspecify.annotations.NullMarked;
