/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.trace;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanId;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceId;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.IdGenerator;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.quorummq.core.message.MessageMetadata;
import io.quorummq.core.trace.TraceBlock;
import io.quorummq.core.trace.TraceEvent;
import io.quorummq.core.trace.TraceStage;
import io.quorummq.core.trace.TracedMessage;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Exports trace events as OpenTelemetry spans, and drops those that the endpoint does not accept in time. All spans of
 * a message are children of its production span, whose IDs are derived from the message so that no node has to remember
 * them. Not thread-safe.
 */
final class TraceSpanExporter {
    private final String cluster;
    private final PresetIdGenerator ids = new PresetIdGenerator();
    private final SdkTracerProvider provider;
    private final Tracer tracer;

    /**
     * Creates the exporter.
     *
     * @param cluster distinguishes messages that have the same ID in different clusters
     */
    TraceSpanExporter(URI endpoint, Map<String, String> headers, String cluster) {
        this.cluster = cluster;
        var exporter = OtlpHttpSpanExporter.builder().setEndpoint(endpoint.toString());
        headers.forEach(exporter::addHeader);
        provider = SdkTracerProvider.builder()
                .addResource(Resource.builder()
                        .put("service.name", "quorummq")
                        .put("service.instance.id", cluster)
                        .build())
                .setIdGenerator(ids)
                .addSpanProcessor(BatchSpanProcessor.builder(exporter.build())
                        .setMaxQueueSize(4 * TraceBlock.EVENTS_MAX)
                        .setScheduleDelay(Duration.ofSeconds(1))
                        .build())
                .build();
        tracer = provider.get("io.quorummq");
    }

    void add(TraceEvent event) {
        var message = event.message();
        var ofSender =
                W3CTraceContextPropagator.getInstance().extract(Context.root(), message, new TraceContextGetter());
        var production = productionOf(event, Span.fromContext(ofSender).getSpanContext());
        var isFirst = event.stage() == TraceStage.PRODUCED || event.stage() == TraceStage.REWOUND;
        ids.given = event.stage() == TraceStage.PRODUCED ? production : SpanContext.getInvalid();
        var time = Instant.ofEpochMilli(event.time());
        var span = tracer.spanBuilder(
                        event.stage().displayName() + " " + event.destination().name())
                .setParent(isFirst ? ofSender : Context.root().with(Span.wrap(production)))
                .setSpanKind(isFirst ? SpanKind.SERVER : SpanKind.INTERNAL)
                .setStartTimestamp(time)
                .startSpan();
        attributesOf(event).forEach((name, value) -> {
            if (!value.isEmpty()) {
                span.setAttribute(name, value);
            }
        });
        if (event.stage() == TraceStage.DEAD_LETTERED || event.stage() == TraceStage.EXPIRED) {
            span.setStatus(StatusCode.ERROR, event.detail());
        }
        span.end(time);
    }

    private static Map<String, String> attributesOf(TraceEvent event) {
        return Map.of(
                "messaging.system", "quorummq",
                "messaging.operation.name", event.stage().displayName(),
                "messaging.destination.name", event.destination().name(),
                "messaging.destination.subscription.name", event.subscription(),
                "messaging.message.id",
                        event.stage() == TraceStage.REWOUND
                                ? ""
                                : Long.toString(event.message().id()),
                "messaging.client.id", event.client(),
                "quorummq.sent_id", event.message().sentId(),
                "quorummq.detail", event.detail());
    }

    private SpanContext productionOf(TraceEvent event, SpanContext ofSender) {
        var message = event.message();
        var span = SpanId.fromLong(hash(Long.toString(message.id())).getLeastSignificantBits());
        if (ofSender.isValid()) {
            return SpanContext.create(ofSender.getTraceId(), span, ofSender.getTraceFlags(), ofSender.getTraceState());
        }
        var trace = hash(message.sentId().isEmpty() ? Long.toString(message.id()) : message.sentId());
        return SpanContext.create(
                TraceId.fromLongs(trace.getMostSignificantBits(), trace.getLeastSignificantBits()),
                span,
                TraceFlags.getSampled(),
                TraceState.getDefault());
    }

    private UUID hash(String id) {
        return UUID.nameUUIDFromBytes((cluster + id).getBytes(UTF_8));
    }

    /** Shuts down without waiting for the endpoint, because the next leader is waiting for this one to stop. */
    void close() {
        provider.shutdown();
    }

    /** Returns the preset span and trace IDs if there are any, and random IDs otherwise. */
    private static final class PresetIdGenerator implements IdGenerator {
        private SpanContext given = SpanContext.getInvalid();

        @Override
        public String generateSpanId() {
            return given.isValid() ? given.getSpanId() : IdGenerator.random().generateSpanId();
        }

        @Override
        public String generateTraceId() {
            return given.isValid() ? given.getTraceId() : IdGenerator.random().generateTraceId();
        }
    }

    private static final class TraceContextGetter implements TextMapGetter<TracedMessage> {
        @Override
        @SuppressWarnings("deprecation") // The interface still requires this method.
        public List<String> keys(TracedMessage message) {
            return List.of(MessageMetadata.TRACEPARENT, MessageMetadata.TRACESTATE);
        }

        @Override
        public @Nullable String get(@Nullable TracedMessage message, String key) {
            if (message == null) {
                return null;
            }
            return switch (key) {
                case MessageMetadata.TRACEPARENT -> message.traceParent();
                case MessageMetadata.TRACESTATE -> message.traceState();
                default -> null;
            };
        }
    }
}
