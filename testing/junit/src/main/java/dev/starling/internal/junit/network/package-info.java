/** The nodes of a {@link dev.starling.junit.PublicIpfsNetwork}: their population, their DHT service and their connection manager. */
@NullMarked
package dev.starling.internal.junit.network;

import org.jspecify.annotations.NullMarked;
