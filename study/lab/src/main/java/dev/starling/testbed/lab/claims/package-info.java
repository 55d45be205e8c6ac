/**
 * Published claims about peer-to-peer networks, with tolerances. There is one
 * {@link dev.starling.testbed.lab.ClaimSource} per subject.
 */
@NullMarked
package dev.starling.testbed.lab.claims;

import org.jspecify.annotations.NullMarked;
