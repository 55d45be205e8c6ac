/**
 * Published claims about peer-to-peer networks, with tolerances. There is one
 * {@link dev.starling.lab.experiment.ClaimSource} per subject.
 */
@NullMarked
package dev.starling.lab.claims;

import org.jspecify.annotations.NullMarked;
