/** The timeouts of the testbed's jobs, which adapt to an overloaded machine. */
@NullMarked
package dev.starling.testbed.clock;

import org.jspecify.annotations.NullMarked;
