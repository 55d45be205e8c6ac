/**
 * The files from which a {@link dev.starling.testbed.run.Scenario} is read: YAML files that people write, those that are bundled, and
 * recordings of earlier runs.
 */
@NullMarked
package dev.starling.testbed.scenario;

import org.jspecify.annotations.NullMarked;
