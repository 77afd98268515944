/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.trace;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.PluginProperties;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The settings for retaining and exporting message traces.
 *
 * @param diskMax the maximum disk space for the traces of all queues and topics, in bytes
 * @param endpoint the URL to which spans are posted with OTLP over HTTP
 * @param headers the HTTP headers of each export request
 */
public record TraceSettings(Duration retention, long diskMax, Optional<URI> endpoint, Map<String, String> headers) {
    /** The defaults for settings that {@code broker.xml} does not specify. */
    public static final TraceSettings DEFAULT =
            new TraceSettings(Duration.ofDays(3), 1L << 30, Optional.empty(), Map.of());

    private static final String ENDPOINT = "trace-otlp-endpoint";
    private static final String HEADERS = "trace-otlp-headers";
    private static final Pattern HEADER = Pattern.compile("([\\w-]+) *= *([ -~]+)");
    private static final Pattern PRINTABLE_ESCAPE = Pattern.compile("%([2-6]\\p{XDigit}|7[0-9a-eA-E])");

    /** Reads the trace settings from the plugin properties. */
    public static TraceSettings of(PluginProperties read) {
        return new TraceSettings(
                read.seconds(
                        "trace-retention-seconds",
                        DEFAULT.retention,
                        1,
                        Duration.ofDays(366).toSeconds()),
                read.number("trace-disk-max", DEFAULT.diskMax, 2L * TraceSegments.BYTES, 16L << 30),
                read.text(ENDPOINT).map(text -> endpoint(read, text)),
                headers(read));
    }

    private static URI endpoint(PluginProperties read, String text) {
        var refusal = read.invalidValueMessage(ENDPOINT, text, "an http or https URL, such as http://collector:4318");
        try {
            var uri = new URI(text);
            if (uri.getHost() == null || !text.matches("https?:.*")) {
                throw new ConfigurationException(refusal);
            }
            return uri.getPath().length() <= 1 ? uri.resolve("/v1/traces") : uri;
        } catch (URISyntaxException e) {
            throw new ConfigurationException(refusal, e);
        }
    }

    private static Map<String, String> headers(PluginProperties read) {
        var headers = new HashMap<String, String>();
        for (var text : read.list(HEADERS)) {
            var header = HEADER.matcher(text);
            if (!header.matches()) { // The value is not shown, because it usually contains a secret.
                throw new ConfigurationException(
                        read.invalidValueMessage(HEADERS, "…", "NAME=VALUE in ASCII, separated by commas"));
            }
            headers.put(header.group(1), percentDecoded(header.group(2)));
        }
        return Map.copyOf(headers);
    }

    /** Decodes a value as OpenTelemetry does for its headers variable. Any other percent sign stands for itself. */
    private static String percentDecoded(String value) {
        return PRINTABLE_ESCAPE
                .matcher(value)
                .replaceAll(
                        escape -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(escape.group(1), 16))));
    }
}
