/**
 * The collection and export of spans. Peers use a {@link dev.starling.trace.Tracer}, which passes finished spans to
 * {@link dev.starling.trace.SpanSink}s: the in-memory {@link dev.starling.trace.TraceStore}, a file of JSON lines, a
 * Zipkin server or an OpenTelemetry collector.
 *
 * <p>The IDs, the data model and the OTLP exporter are OpenTelemetry's. Its tracer is not used, because IDs here are
 * derived from packets and time may be virtual (ADR 21).
 *
 * <p><b>Extension API.</b> It is for authors of protocols, transports and tools.
 */
@NullMarked
package dev.starling.trace;

import org.jspecify.annotations.NullMarked;
