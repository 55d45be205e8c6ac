/**
 * The framework that all commands share: option types, output and errors, signal handling, access to the environment,
 * and the escaping of untrusted text for terminals.
 */
@NullMarked
package dev.starling.cli.frame;

import org.jspecify.annotations.NullMarked;
