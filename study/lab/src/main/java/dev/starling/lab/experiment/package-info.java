/**
 * The lab, which tests published claims about peer-to-peer networks on the production code.
 *
 * <p>A {@link dev.starling.lab.experiment.Simulation} declares its parameters. Most simulations are an {@link
 * dev.starling.lab.experiment.Experiment}, which is a function from a seed to an {@link dev.starling.lab.experiment.Outcome}. {@link
 * dev.starling.lab.experiment.Series} runs it for many seeds, with the same results on any number of threads, and {@link
 * dev.starling.lab.experiment.Summary} computes statistics over the outcomes. A {@link dev.starling.lab.experiment.Claim} compares these
 * with published values.
 */
@NullMarked
package dev.starling.lab.experiment;

import org.jspecify.annotations.NullMarked;
