/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Map.entry;

import io.quorummq.cli.option.Units;
import io.quorummq.cli.output.Terminal;
import io.quorummq.cmqclient.ResponseRow;
import io.quorummq.core.json.Json;
import io.quorummq.rest.action.RevisionMember;
import io.quorummq.rest.api.AttributeSchemas;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Prints the attributes and counts of an object that the CLI shows, such as a queue, in human-readable form, one per
 * line.
 */
public final class AttributePrinter {
    private static final Set<String> TIMES = Set.of("createTime", "lastModifyTime", "nextDelayedTime");

    /** The members that CMQ's clients expect, but that are constant or repeat another member. */
    private static final Set<String> ONLY_FOR_CMQ = Set.of("rewindmsgNum", "createUin", "qps", "Bps", "tags");

    /** The names of the members that cannot be set. The others are shown by a name that {@code set} accepts. */
    private static final Map<String, String> LABELS = Map.ofEntries(
            entry("queueName", "queue"),
            entry("topicName", "topic"),
            entry("queueId", "ID"),
            entry("topicId", "ID"),
            entry("msgCount", "messages"),
            entry("activeMsgNum", "visible messages"),
            entry("inactiveMsgNum", "leased messages"),
            entry("delayMsgNum", "delayed messages"),
            entry("rewindMsgNum", "rewindable messages"),
            entry("halfMsgNum", "half messages"),
            entry("heldBackMsgNum", "held-back messages"),
            entry("minMsgTime", "oldest message"),
            entry("nextDelayedTime", "next delivery"),
            entry("createTime", "created"),
            entry("lastModifyTime", "modified"),
            entry("deadLetterTarget", "dead-letter queue"),
            entry("deadLetterSourceQueue", "dead letter from"),
            entry("deadLetterReason", "dead letter reason"));

    private AttributePrinter() {}

    /**
     * Prints a queue, topic, subscription or tenant. A terminal gets the names of the REST API and values with units, and scripts get CMQ's members.
     *
     * @param isNone tests whether the named attribute has a numeric value that means "none"
     */
    public static void print(Terminal terminal, PrintWriter out, Map<String, Object> reply, Predicate<String> isNone) {
        var members = new LinkedHashMap<>(reply);
        members.remove(RevisionMember.NAME);
        if (!terminal.isPresent()) {
            print(out, members, isNone);
            return;
        }
        var facts = new LinkedHashMap<String, Object>();
        var attributes = new LinkedHashMap<String, Object>();
        members.forEach((name, value) -> {
            if (!ONLY_FOR_CMQ.contains(name)) {
                (LABELS.containsKey(name) ? facts : attributes)
                        .put(
                                LABELS.getOrDefault(name, AttributeSchemas.restName(name)),
                                isNone.test(name) ? "none" : plainValue(name, value));
            }
        });
        print(out, facts, name -> false);
        if (!facts.isEmpty()) {
            out.println();
        }
        print(out, attributes, name -> false);
    }

    /** Prints each part of a queue's effective retry policy, and where it comes from. */
    public static void printRetryPolicy(PrintWriter out, Map<?, ?> policy) {
        var own = policy.get("setByQueue") instanceof List<?> names ? names : List.of();
        policy.forEach((name, value) -> {
            if (!(value instanceof List)) {
                var isNone = value.equals("")
                        || (name.equals("maxReceiveCount") && value.toString().equals("0"));
                out.printf(
                        "%-26s %s (%s)%n",
                        "retry." + name,
                        isNone ? "none" : Terminal.printable(plainValue(name.toString(), value)),
                        own.contains(name) ? "queue" : "address settings");
            }
        });
    }

    private static Object plainValue(String name, Object value) {
        if (name.equals("deadLetterPolicy") && value instanceof String json) {
            var policy = new ResponseRow(Json.parse(json.getBytes(UTF_8)));
            if (policy.members().containsKey("maxTimeToLive")) {
                return "at the age of " + Units.SECONDS.format(policy.number("maxTimeToLive"));
            }
            return "after " + policy.members().getOrDefault("maxReceiveCount", "the configured") + " deliveries";
        }
        if (!(value instanceof Number number)) {
            return value;
        }
        if (name.equals("filterType")) {
            return number.intValue() == 1 ? "tags" : "routingKey";
        }
        return AttributeParser.unitsOf(name)
                .<Object>map(units -> units.format(number.longValue()))
                .orElseGet(() -> name.equals("minMsgTime") ? time(number) : displayValue(name, value));
    }

    /**
     * Prints the attributes.
     *
     * @param isNone tests whether the named attribute has a numeric value that means "none"
     */
    public static void print(PrintWriter out, Map<String, Object> members, Predicate<String> isNone) {
        members.forEach((name, value) -> out.printf(
                "%-20s %s%n", name, isNone.test(name) ? "none" : Terminal.printable(displayValue(name, value))));
    }

    /** Converts timestamps to a readable form. CMQ reports them as seconds since the Unix epoch. */
    private static Object displayValue(String name, Object value) {
        if (name.endsWith("Millis") && AttributeParser.unitsOf(name).isEmpty() && value instanceof Number millis) {
            return millis.longValue() == 0 ? "none" : Instant.ofEpochMilli(millis.longValue());
        }
        if (!TIMES.contains(name) || !(value instanceof Number seconds)) {
            return value;
        }
        return time(seconds);
    }

    private static Object time(Number seconds) {
        return seconds.longValue() == 0 ? "none" : Instant.ofEpochSecond(seconds.longValue());
    }
}
