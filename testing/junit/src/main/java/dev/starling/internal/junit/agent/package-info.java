/** The Java agent, which redirects calls to the JDK to the simulated node or reports them. See docs/reference/simulation-agent.md. */
@NullMarked
package dev.starling.internal.junit.agent;

import org.jspecify.annotations.NullMarked;
