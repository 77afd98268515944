/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.Limits;
import io.quorummq.core.PluginProperties;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.memory.MemoryBudget.Share;
import io.quorummq.rest.CmqBridge;
import io.quorummq.rest.push.PushSettings;
import io.quorummq.rest.request.RequestSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * How the CMQ HTTP API is served.
 *
 * @param endpoints where it listens
 * @param tcpPort where the TCP protocol is spoken alone, on the host of the first endpoint; all plain endpoints speak it too
 * @param keyStore PKCS12 file with the certificate of the TLS endpoints
 * @param maxConnections more connections than this wait to be accepted
 * @param maxThreads threads that work on requests; none waits for a message
 * @param maxHeaderBytes most bytes of a request's line and headers, a GET's parameters included
 * @param maxRequestBytes most bytes of a request's body
 * @param maxBodyMemoryBytes most bytes of all request bodies that are held at once
 * @param maxResponseMemoryBytes limit for all responses that their clients have not yet read
 * @param idleTimeout how long a connection may rest within or between requests; longer than the longest poll
 * @param requestTimeout how long the body of a request may take to come in, and a megabyte of answer to go out
 * @param timestampWindow how far a request's Timestamp may be from our clock
 * @param gatewayErrors whether refusals look as behind Tencent's API gateway: code 4000, the real one in the text
 * @param requests what does not depend on HTTP
 * @param push how requests to the endpoints of subscriptions leave the node
 * @param limits CMQ's bounds
 */
public record RestSettings(
        List<Endpoint> endpoints,
        OptionalInt tcpPort,
        Optional<Path> keyStore,
        Optional<String> keyStorePassword,
        int maxConnections,
        int maxThreads,
        int maxHeaderBytes,
        int maxRequestBytes,
        long maxBodyMemoryBytes,
        long maxResponseMemoryBytes,
        Duration idleTimeout,
        Duration requestTimeout,
        Duration timestampWindow,
        boolean gatewayErrors,
        RequestSettings requests,
        PushSettings push,
        Limits limits) {
    /** The measured heap for a waiting receive and its connection. An idle connection takes a third of this. */
    private static final int LONG_POLL_BYTES = 14_000;

    private static final int LONG_POLLS_MAX = 20_000;
    private static final long BODY_MEMORY_BYTES_MIN = 16 << 20;
    private static final long BODY_MEMORY_BYTES_MAX = 64 << 20;

    /** Copies the list, and refuses a TLS endpoint without a key store. */
    public RestSettings {
        endpoints = List.copyOf(endpoints);
        if (endpoints.stream().anyMatch(Endpoint::tls) && (keyStore.isEmpty() || keyStorePassword.isEmpty())) {
            throw new ConfigurationException(
                    "an HTTPS endpoint needs 'key-store' and 'key-store-password' of " + CmqBridge.class.getName());
        }
    }

    /** Reads the properties and derives the defaults from the budget; rejects unknown keys and values out of range. */
    public static RestSettings of(Map<String, String> properties, MemoryBudget budget) {
        var read = new PluginProperties(CmqBridge.class, properties);
        var defaults = Limits.DEFAULT;
        var longPolls = (int) Math.min(LONG_POLLS_MAX, budget.count(Share.CONNECTIONS, LONG_POLL_BYTES));
        var requestBytes = read.integer("max-request-bytes", 1 << 20, 1024, 1 << 26);
        var bodyMemory =
                Math.max(Math.max(BODY_MEMORY_BYTES_MIN, 2L * requestBytes), budget.bytes(Share.REQUEST_BODIES));
        var settings = new RestSettings(
                endpoints(read),
                read.text("tcp-port").isPresent()
                        ? OptionalInt.of(read.integer("tcp-port", 0, 1, 65_535))
                        : OptionalInt.empty(),
                read.text("key-store").map(Path::of),
                read.text("key-store-password"),
                read.integer("max-connections", longPolls + longPolls / 2, 1, 1_000_000),
                read.integer("max-threads", 64, 8, 1000),
                read.integer("max-header-bytes", 65_536, 1024, 1 << 20),
                requestBytes,
                read.number(
                        "max-body-memory-bytes",
                        Math.min(bodyMemory, BODY_MEMORY_BYTES_MAX),
                        1 << 20,
                        Integer.MAX_VALUE),
                read.number("max-response-memory-bytes", budget.bytes(Share.RESPONSES), 1 << 20, 1L << 40),
                read.seconds("idle-timeout-seconds", Duration.ofSeconds(60), 40, 3600),
                read.seconds("request-timeout-seconds", Duration.ofSeconds(30), 1, 3600),
                read.seconds("timestamp-window-seconds", Duration.ofSeconds(7200), 1, 100_000_000),
                read.isTrue("gateway-errors", false),
                new RequestSettings(
                        read.list("advertised-addresses"),
                        read.integer("max-long-polls", longPolls, 1, 1_000_000),
                        read.integer("max-waiting-requests", Math.max(1, longPolls / 2), 1, 1_000_000),
                        read.seconds("leader-wait-seconds", Duration.ofSeconds(8), 0, 30)),
                PushSettings.of(read),
                new Limits(
                        read.integer("max-queues", defaults.queues(), 1, 100_000),
                        defaults.batchMessages(),
                        defaults.batchBytes(),
                        read.integer(
                                "max-message-bytes",
                                defaults.messageBytes(),
                                Limits.MESSAGE_BYTES_MIN,
                                defaults.messageBytes()),
                        read.seconds("max-delay-seconds", defaults.delay(), 0, Integer.MAX_VALUE),
                        defaults.deadLetterSources(),
                        read.isTrue("strict-names", defaults.strictNames())));
        read.refuseUnknown();
        return settings;
    }

    /** The plain port, the TLS port if given, and the list of further ones. */
    private static List<Endpoint> endpoints(PluginProperties read) {
        var host = read.text("host").orElse("127.0.0.1");
        var endpoints = new ArrayList<Endpoint>();
        endpoints.add(new Endpoint(false, host, read.integer("port", 8080, 0, 65_535)));
        if (read.text("https-port").isPresent()) {
            endpoints.add(new Endpoint(true, host, read.integer("https-port", 0, 0, 65_535)));
        }
        for (var text : read.list("endpoints")) {
            try {
                endpoints.add(Endpoint.parse(text));
            } catch (IllegalArgumentException e) {
                throw new ConfigurationException(
                        read.refusal("endpoints", text, "host:port, http://host:port or https://host:port"), e);
            }
        }
        return endpoints;
    }
}
