/** Models the JDK's threads, locks and monitors as tasks of a run. The agent's hooks call these classes (ADR 67). */
@NullMarked
package dev.starling.internal.junit.threads;

import org.jspecify.annotations.NullMarked;
