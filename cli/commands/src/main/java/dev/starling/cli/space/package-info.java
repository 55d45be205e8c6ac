/**
 * {@code starling space}, and the spaces of the other commands. A state folder has one owner, so one process holds the spaces and runs
 * each request. That is {@code up} if it runs, and otherwise the first command that needs them.
 */
@NullMarked
package dev.starling.cli.space;

import org.jspecify.annotations.NullMarked;
