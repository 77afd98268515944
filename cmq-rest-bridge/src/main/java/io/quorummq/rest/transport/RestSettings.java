/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.transport;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.Limits;
import io.quorummq.core.PluginProperties;
import io.quorummq.core.TrialMode;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.memory.MemoryBudget.Share;
import io.quorummq.core.queue.AttributeRanges;
import io.quorummq.core.queue.QueueAttribute;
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
 * The settings of the CMQ HTTP API.
 *
 * @param endpoints the endpoints to listen on
 * @param tcpPort a dedicated port for the TCP protocol, on the host of the first endpoint; all endpoints without
 *     TLS also serve that protocol
 * @param keyStore the PKCS12 file with the certificate for the TLS endpoints
 * @param trustStore the authorities of the client certificates that the TLS endpoints accept
 * @param maxConnections the maximum number of connections; further connections wait to be accepted
 * @param maxThreads the maximum number of threads that process requests; a long poll does not occupy a thread
 * @param maxHeaderBytes the maximum size of the request line and headers, including the parameters of a GET request
 * @param maxRequestBytes the maximum size of a request body
 * @param maxBodyMemoryBytes the maximum total size of all request bodies held in memory
 * @param maxResponseMemoryBytes the maximum total size of all responses that clients have not read yet
 * @param idleTimeout how long a connection may be idle during or between requests; longer than the longest poll
 * @param requestTimeout the time allowed for receiving a request body, and for sending each megabyte of a response
 * @param timestampWindow the maximum difference between a request's Timestamp and this node's clock
 * @param gatewayErrors whether to format errors as Tencent's API gateway does, with code 4000 and the actual code
 *     in the message
 * @param restAllowsPlaintext whether the REST API accepts credentials from other machines without TLS
 * @param restAllowsConfiguration whether administrators may read and change the live settings through the REST API
 * @param requests the request settings that are independent of HTTP
 * @param push the settings for outbound requests to subscription endpoints
 * @param limits the limits of the CMQ API
 */
public record RestSettings(
        List<ListenEndpoint> endpoints,
        OptionalInt tcpPort,
        Optional<Path> keyStore,
        Optional<String> keyStorePassword,
        Optional<ClientTrustStore> trustStore,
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
        boolean restAllowsPlaintext,
        boolean restAllowsConfiguration,
        RequestSettings requests,
        PushSettings push,
        Limits limits) {
    private static final String PLUGIN = "io.quorummq.rest.CmqBridge";

    /** The measured heap usage of a long poll and its connection. An idle connection uses a third of this. */
    private static final int LONG_POLL_BYTES = 14_000;

    private static final int LONG_POLLS_MAX = 20_000;
    private static final long BODY_MEMORY_BYTES_MIN = 16 << 20;
    private static final long BODY_MEMORY_BYTES_MAX = 64 << 20;

    /** Copies the endpoint list, and rejects a TLS endpoint without a key store. */
    public RestSettings {
        endpoints = List.copyOf(endpoints);
        if (endpoints.stream().anyMatch(ListenEndpoint::tls) && (keyStore.isEmpty() || keyStorePassword.isEmpty())) {
            throw new ConfigurationException(
                    "an HTTPS endpoint needs 'key-store' and 'key-store-password' of " + PLUGIN);
        }
    }

    /** Reads the properties and derives the defaults from the budget; rejects unknown keys and values out of range. */
    public static RestSettings of(Map<String, String> properties, MemoryBudget budget) {
        var read = new PluginProperties(PLUGIN, properties);
        var defaults = Limits.DEFAULT;
        var longPolls = (int) Math.min(LONG_POLLS_MAX, budget.count(Share.CONNECTIONS, LONG_POLL_BYTES));
        var requestBytes = read.integer("max-request-bytes", 1 << 20, 1024, 1 << 26);
        var bodyMemory =
                Math.max(Math.max(BODY_MEMORY_BYTES_MIN, 2L * requestBytes), budget.bytes(Share.REQUEST_BODIES));
        var bodyMemoryBytes = read.number(
                "max-body-memory-bytes", Math.min(bodyMemory, BODY_MEMORY_BYTES_MAX), 1 << 20, Integer.MAX_VALUE);
        var messageBytes = read.integer(
                "max-message-bytes", defaults.messageBytes(), Limits.MESSAGE_BYTES_MIN, defaults.messageBytes());
        var settings = new RestSettings(
                endpoints(read),
                read.text("tcp-port").isPresent()
                        ? OptionalInt.of(read.integer("tcp-port", 0, 1, 65_535))
                        : OptionalInt.empty(),
                read.text("key-store").map(Path::of),
                read.text("key-store-password"),
                ClientTrustStore.of(read, PLUGIN),
                read.integer("max-connections", longPolls + longPolls / 2, 1, 1_000_000),
                read.integer("max-threads", 64, 8, 1000),
                read.integer("max-header-bytes", 65_536, 1024, 1 << 20),
                requestBytes,
                bodyMemoryBytes,
                read.number("max-response-memory-bytes", budget.bytes(Share.RESPONSES), 1 << 20, 1L << 40),
                read.seconds("idle-timeout-seconds", Duration.ofSeconds(60), 40, 3600),
                read.seconds("request-timeout-seconds", Duration.ofSeconds(30), 1, 3600),
                read.seconds("timestamp-window-seconds", Duration.ofSeconds(7200), 1, 100_000_000),
                read.isTrue("gateway-errors", false),
                read.isTrue("rest-allow-plaintext", TrialMode.isEnabled()),
                read.isTrue("rest-allow-configuration", false),
                new RequestSettings(
                        read.list("advertised-addresses"),
                        read.integer("max-long-polls", longPolls, 1, 1_000_000),
                        read.integer("max-waiting-requests", Math.max(1, longPolls / 2), 1, 1_000_000),
                        bodyMemoryBytes,
                        read.seconds("leader-wait-seconds", Duration.ofSeconds(8), 0, 30)),
                PushSettings.of(read),
                new Limits(
                        read.integer("max-queues", defaults.queues(), 1, 100_000),
                        defaults.batchMessages(),
                        defaults.batchBytes(),
                        messageBytes,
                        read.seconds("max-delay-seconds", defaults.delay(), 0, Integer.MAX_VALUE),
                        defaults.deadLetterSources(),
                        read.isTrue("strict-names", defaults.strictNames()),
                        queueDefaults(read, messageBytes)));
        read.rejectUnknownKeys();
        return settings;
    }

    private static Limits.QueueDefaults queueDefaults(PluginProperties read, int messageBytesMax) {
        var cmq = Limits.QueueDefaults.CMQ;
        var retention = QueueAttribute.RETENTION;
        return new Limits.QueueDefaults(
                read.limit("default-retention-seconds", cmq.retentionSeconds(), (int) retention.min(), (int)
                        AttributeRanges.NATIVE.max(retention)),
                read.limit("default-message-bytes", cmq.messageBytes(), Limits.MESSAGE_BYTES_MIN, messageBytesMax));
    }

    /** Returns the plain HTTP endpoint, the HTTPS endpoint if configured, and any additional endpoints. */
    private static List<ListenEndpoint> endpoints(PluginProperties read) {
        var host = read.text("host").orElse("127.0.0.1");
        var endpoints = new ArrayList<ListenEndpoint>();
        endpoints.add(new ListenEndpoint(false, host, read.integer("port", 8080, 0, 65_535)));
        if (read.text("https-port").isPresent()) {
            endpoints.add(new ListenEndpoint(true, host, read.integer("https-port", 0, 0, 65_535)));
        }
        for (var text : read.list("endpoints")) {
            try {
                endpoints.add(ListenEndpoint.parse(text));
            } catch (IllegalArgumentException e) {
                throw new ConfigurationException(
                        read.invalidValueMessage("endpoints", text, "host:port, http://host:port or https://host:port"),
                        e);
            }
        }
        return endpoints;
    }
}
