/** {@code starling compute}: other people's programs for many inputs. */
@NullMarked
package dev.starling.cli.compute;

import org.jspecify.annotations.NullMarked;
