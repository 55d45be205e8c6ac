/**
 * The collection and export of spans. Peers use a {@link dev.starling.testbed.trace.Tracer}, which passes finished spans to
 * {@link dev.starling.testbed.trace.SpanSink}s: the in-memory {@link dev.starling.testbed.trace.TraceStore}, a file of JSON lines, a
 * Zipkin server or an OpenTelemetry collector.
 *
 * <p>The IDs, the data model and the OTLP exporter are OpenTelemetry's. Its tracer is not used, because IDs here are
 * derived from packets and time may be virtual (ADR 21).
 */
@NullMarked
package dev.starling.testbed.trace;

import org.jspecify.annotations.NullMarked;
