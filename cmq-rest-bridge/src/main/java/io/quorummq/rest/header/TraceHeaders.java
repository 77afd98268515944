/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.header;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Reads and writes the headers of W3C Trace Context. As the specification requires, an invalid {@code traceparent} is
 * ignored together with its {@code tracestate}, and an invalid {@code tracestate} is ignored alone.
 */
public final class TraceHeaders {
    private static final String TRACEPARENT = "traceparent";
    private static final String TRACESTATE = "tracestate";

    /** Only versions after 00 may append fields. */
    private static final Pattern PARENT = Pattern.compile(
            "(?!ff|00.{54})[0-9a-f]{2}" + "(-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-)([0-9a-f]{2})(-.*)?");

    private static final Pattern STATE_ENTRY = Pattern.compile("[a-z0-9][a-z0-9_*/@-]{0,255}=[ -~&&[^,=]]{1,256}");
    private static final int STATE_ENTRIES_MAX = 32;
    private static final int STATE_LENGTH_MAX = 512;

    /** Entries above this length are the first to be removed from a {@code tracestate} that is too long. */
    private static final int LARGE_ENTRY_LENGTH = 128;

    private TraceHeaders() {}

    /**
     * Returns the parameters of a request with the trace context of its headers added. They are returned unchanged if
     * the request sends no message or has a trace context of its own. Call this after verifying the signature, which
     * covers the original parameters.
     *
     * @param request returns all values of a header
     */
    public static Map<String, String> addTo(Map<String, String> parameters, Function<String, List<String>> request) {
        var parents = request.apply(TRACEPARENT);
        if (parents.size() != 1
                || parameters.keySet().stream().noneMatch(TraceHeaders::isBody)
                || parameters.entrySet().stream().anyMatch(TraceHeaders::isTraceContext)) {
            return parameters;
        }
        var all = new HashMap<>(parameters);
        all.putAll(validated(parents.get(0), String.join(",", request.apply(TRACESTATE))));
        return all;
    }

    /** Returns the headers for the trace context among the members of a message, which any producer may have set. */
    public static Map<String, String> of(Map<String, ?> members) {
        return members.get(TRACEPARENT) instanceof String parent
                ? validated(parent, members.get(TRACESTATE) instanceof String state ? state : "")
                : Map.of();
    }

    private static boolean isBody(String parameter) {
        return parameter.startsWith("msgBody") || parameter.equals("msgContent");
    }

    private static boolean isTraceContext(Map.Entry<String, String> parameter) {
        var name = parameter.getKey();
        return name.startsWith("properties")
                ? parameter.getValue().contains('"' + TRACEPARENT + '"')
                : (name.startsWith(TRACEPARENT) || name.startsWith(TRACESTATE))
                        && !parameter.getValue().isEmpty();
    }

    private static Map<String, String> validated(String parent, String state) {
        var matcher = PARENT.matcher(parent);
        if (!matcher.matches()) {
            return Map.of();
        }
        var context = new LinkedHashMap<String, String>();
        // Of a later version, only the fields of version 00 and the flag "sampled" have a known meaning.
        var flags = parent.startsWith("00") ? matcher.group(2) : "0" + (HexFormat.fromHexDigits(matcher.group(2)) & 1);
        context.put(TRACEPARENT, "00" + matcher.group(1) + flags);
        validState(state).ifPresent(valid -> context.put(TRACESTATE, valid));
        return context;
    }

    private static Optional<String> validState(String state) {
        var entries = new ArrayList<String>();
        for (var entry : state.split(",", -1)) {
            if (!entry.isBlank()) {
                entries.add(entry.strip());
            }
        }
        if (entries.size() > STATE_ENTRIES_MAX || !entries.stream().allMatch(STATE_ENTRY.asMatchPredicate())) {
            return Optional.empty();
        }
        for (var i = entries.size() - 1; i >= 0 && isTooLong(entries); i--) {
            if (entries.get(i).length() > LARGE_ENTRY_LENGTH) {
                entries.remove(i);
            }
        }
        while (isTooLong(entries)) {
            entries.removeLast();
        }
        return entries.isEmpty() ? Optional.empty() : Optional.of(String.join(",", entries));
    }

    private static boolean isTooLong(List<String> entries) {
        return String.join(",", entries).length() > STATE_LENGTH_MAX;
    }
}
