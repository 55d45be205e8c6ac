/**
 * The lab, which tests published claims about peer-to-peer networks on the production code.
 *
 * <p>An {@link dev.starling.testbed.lab.Experiment} consists of settings and a function from a seed to an
 * {@link dev.starling.testbed.lab.Outcome}. {@link dev.starling.testbed.lab.Series} runs it for many seeds, with the
 * same results on any number of threads, and {@link dev.starling.testbed.lab.Summary} computes statistics over the
 * outcomes.
 *
 * <p><b>Low-level API.</b> It stays compatible, but applications rarely need it.
 */
@NullMarked
package dev.starling.testbed.lab;

import org.jspecify.annotations.NullMarked;
