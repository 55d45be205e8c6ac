/** Exports a room's page as one file. */
@NullMarked
package dev.starling.internal.documents.web;

import org.jspecify.annotations.NullMarked;
