package dev.starling.testbed.trace;

import dev.starling.core.SpanRecord;
import dev.starling.core.TraceContext;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.common.AttributesBuilder;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.sdk.common.InstrumentationLibraryInfo;
import io.opentelemetry.sdk.common.InstrumentationScopeInfo;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.data.EventData;
import io.opentelemetry.sdk.trace.data.LinkData;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.data.StatusData;
import java.util.List;

/** Adapts a span to the interface of OpenTelemetry's exporters. */
final class OtlpSpan implements SpanData {
    private static final String SCOPE = "dev.starling";
    private static final AttributeKey<String> SERVICE = AttributeKey.stringKey("service.name");
    private static final AttributeKey<String> DETAIL = AttributeKey.stringKey("detail");

    private final SpanRecord span;

    OtlpSpan(SpanRecord span) {
        this.span = span;
    }

    private SpanContext context(long spanId) {
        return SpanContext.create(
                span.context().traceId(), TraceContext.hex(spanId), TraceFlags.getSampled(), TraceState.getDefault());
    }

    @Override
    public String getName() {
        return span.name();
    }

    @Override
    public SpanKind getKind() {
        return switch (span.kind()) {
            case INTERNAL -> SpanKind.INTERNAL;
            case SERVER -> SpanKind.SERVER;
            case CLIENT -> SpanKind.CLIENT;
            case PRODUCER -> SpanKind.PRODUCER;
            case CONSUMER -> SpanKind.CONSUMER;
        };
    }

    @Override
    public SpanContext getSpanContext() {
        return context(span.context().spanId());
    }

    @Override
    public SpanContext getParentSpanContext() {
        if (span.parentSpanId() == 0) {
            return SpanContext.getInvalid();
        }
        SpanContext parent = context(span.parentSpanId());
        return switch (span.kind()) {
            case INTERNAL, CLIENT, PRODUCER -> parent;
            // The parent of a server or consumer span is on another peer.
            case SERVER, CONSUMER ->
                SpanContext.createFromRemoteParent(
                        parent.getTraceId(), parent.getSpanId(), parent.getTraceFlags(), parent.getTraceState());
        };
    }

    @Override
    public StatusData getStatus() {
        return span.failed() ? StatusData.error() : StatusData.unset();
    }

    @Override
    public long getStartEpochNanos() {
        return span.startNs();
    }

    @Override
    public long getEndEpochNanos() {
        return span.endNs();
    }

    @Override
    public Attributes getAttributes() {
        AttributesBuilder attributes = Attributes.builder();
        span.attributes().forEach(attributes::put);
        return attributes.build();
    }

    @Override
    public List<EventData> getEvents() {
        return span.events().stream()
                .map(event -> EventData.create(event.atNs(), event.name(), Attributes.of(DETAIL, event.detail())))
                .toList();
    }

    @Override
    public List<LinkData> getLinks() {
        return List.of();
    }

    @Override
    public boolean hasEnded() {
        return true;
    }

    @Override
    public int getTotalRecordedEvents() {
        return span.events().size();
    }

    @Override
    public int getTotalRecordedLinks() {
        return 0;
    }

    @Override
    public int getTotalAttributeCount() {
        return span.attributes().size();
    }

    @Override
    public InstrumentationScopeInfo getInstrumentationScopeInfo() {
        return InstrumentationScopeInfo.create(SCOPE);
    }

    @Override
    @SuppressWarnings("deprecation") // The interface still requires this method.
    public InstrumentationLibraryInfo getInstrumentationLibraryInfo() {
        return InstrumentationLibraryInfo.create(SCOPE, null);
    }

    @Override
    public Resource getResource() {
        return Resource.create(Attributes.of(SERVICE, span.peer()));
    }
}
