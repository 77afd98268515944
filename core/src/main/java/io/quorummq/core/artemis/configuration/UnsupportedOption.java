/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import io.quorummq.core.artemis.limit.state.ClientStateLimits;
import io.quorummq.core.artemis.message.OpenWire;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.TransportConfiguration;

/**
 * An address setting, queue attribute or acceptor option that has less effect than in Artemis. It causes a warning, and
 * never prevents a start.
 *
 * @param name the name in {@code broker.xml}
 * @param property the end of the name in {@code broker.properties}
 * @param isIgnored selects the values that are not honored
 */
record UnsupportedOption(String name, String property, Predicate<String> isIgnored, String reason) {
    private static final Predicate<String> ANY = Predicate.not(String::isEmpty);
    private static final Predicate<String> ENABLED = value -> !value.equalsIgnoreCase("false");
    private static final String NO_CLUSTER = "every node relays its clients to the leader of their shard";
    private static final String CORE_FRAMES =
            "input before a login has a fixed limit, and later core frames may exceed 128 KB";
    private static final String STOMP_BODIES =
            "a body of more than " + OpenWire.INLINE_BODY_BYTES_MAX + " bytes is always stored as a large message";

    private static final UnsupportedOption GROUP_BUCKETS = new UnsupportedOption(
            "group-buckets",
            "groupBuckets",
            above(ClientStateLimits.GROUP_BUCKETS_MAX),
            "above " + ClientStateLimits.GROUP_BUCKETS_MAX
                    + " buckets, groups are tracked individually within a memory limit");

    private static final List<UnsupportedOption> OF_ADDRESSES = List.of(
            new UnsupportedOption(
                    "disk-full-policy",
                    "diskFullMessagePolicy",
                    value -> !value.equals("FAIL"),
                    "sends are always rejected while the disk is full"),
            new UnsupportedOption("redistribution-delay", "redistributionDelay", above(-1), NO_CLUSTER),
            new UnsupportedOption(
                    "preserve-delivery-count-on-redistribution",
                    "preserveDeliveryCountOnRedistribution",
                    ENABLED,
                    NO_CLUSTER),
            new UnsupportedOption(
                    "enable-metrics",
                    "enableMetrics",
                    ENABLED.negate(),
                    "it applies only to an Artemis metrics plugin, not to the metrics of the admin port"),
            new UnsupportedOption(
                    "default-group-buckets", "defaultGroupBuckets", GROUP_BUCKETS.isIgnored, GROUP_BUCKETS.reason));

    private static final List<UnsupportedOption> OF_ACCEPTORS = List.of(
            ofAcceptor("clusterConnection", ANY, NO_CLUSTER),
            ofAcceptor("updateClusterClients", ENABLED, NO_CLUSTER),
            ofAcceptor("updateClusterClientsOnRemove", ENABLED, NO_CLUSTER),
            ofAcceptor("rebalanceClusterClients", ENABLED, NO_CLUSTER),
            ofAcceptor("coreConnectionSecurityEnabled", ENABLED, CORE_FRAMES),
            ofAcceptor("coreInitialMaxFrameSize", ANY, CORE_FRAMES),
            ofAcceptor("coreMaxFrameSize", ANY, CORE_FRAMES),
            ofAcceptor("stompMinLargeMessageSize", above(OpenWire.INLINE_BODY_BYTES_MAX), STOMP_BODIES),
            ofAcceptor("stomp-min-large-message-size", above(OpenWire.INLINE_BODY_BYTES_MAX), STOMP_BODIES),
            ofAcceptor(
                    "rejectUnexpectedDuplicatePacketId",
                    ENABLED,
                    "a repeated QoS 2 packet id is always acknowledged as a duplicate"),
            ofAcceptor("useKQueue", ENABLED, "acceptors use epoll or NIO"),
            ofAcceptor(
                    "webSocketCompressionSupported",
                    ENABLED,
                    "compression is offered only while the cluster has one shard"));

    private static UnsupportedOption ofAcceptor(String name, Predicate<String> isIgnored, String reason) {
        return new UnsupportedOption(name, name, isIgnored, reason);
    }

    private static Predicate<String> above(long limit) {
        return value -> value.matches("\\+?\\d{1,18}") && Long.parseLong(value) > limit;
    }

    /** Reports the warnings about an acceptor, each with the name of its option. */
    static void findIn(TransportConfiguration acceptor, BiConsumer<String, String> report) {
        var values = acceptor.getCombinedParams();
        OF_ACCEPTORS.forEach(option -> option.warning(Objects.toString(values.get(option.name), ""))
                .ifPresent(text -> report.accept(option.name, text)));
    }

    /** Reports the warnings about the address settings and queues below an element, each with its own element. */
    static void findIn(XmlElement core, BiConsumer<XmlElement, String> report) {
        for (var option : OF_ADDRESSES) {
            core.descendants(option.name)
                    .forEach(setting -> option.warning(setting.text()).ifPresent(text -> report.accept(setting, text)));
        }
        core.descendants("queue")
                .forEach(queue -> GROUP_BUCKETS
                        .warning(queue.attribute(GROUP_BUCKETS.name))
                        .ifPresent(text -> report.accept(queue, text)));
    }

    /** Returns the warnings about the address settings and queues of both files. */
    static List<ConfigFinding> findings(BrokerDocument xml, BrokerProperties properties) {
        var findings = new ArrayList<ConfigFinding>();
        findIn(xml.core(), (element, text) -> findings.add(ConfigFinding.warning(element.location() + ": " + text)));
        for (var entry : properties.applied()) {
            Stream.concat(OF_ADDRESSES.stream(), Stream.of(GROUP_BUCKETS))
                    .filter(option -> entry.name().endsWith("." + option.property))
                    .flatMap(option -> option.warning(entry.value()).stream())
                    .forEach(text -> findings.add(ConfigFinding.warning(entry.place() + ": " + text)));
        }
        return findings;
    }

    /** The value of a placeholder is not known when a change is applied, and can differ between nodes. */
    private Optional<String> warning(String written) {
        return Optional.of(written.strip())
                .filter(value -> !value.isEmpty() && !value.contains("${"))
                .filter(isIgnored)
                .map(value -> name + "=" + value + " is not fully supported: " + reason);
    }
}
