/**
 * Provides the limits and settings of the protocols, and the policies that admit peers to a service.
 *
 * <p>Each settings type is an immutable value that starts from its defaults. docs/reference/limits.md explains each
 * limit.
 */
@NullMarked
package dev.starling.config;

import org.jspecify.annotations.NullMarked;
