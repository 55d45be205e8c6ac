/**
 * The testbed's page and its API. {@link dev.starling.testbed.web.PageServer} serves both on loopback, for the consecutive
 * {@link dev.starling.testbed.web.Runs} that the page requests. {@code TestbedRoutes} has what all runs share, and a {@code Panel} has the
 * data of one kind of protocol. The static files and the browser's libraries are resources beside the classes.
 */
@NullMarked
package dev.starling.testbed.web;

import org.jspecify.annotations.NullMarked;
