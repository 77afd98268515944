/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.client;

import io.quorummq.cli.option.StdinBodyReader;
import io.quorummq.cli.option.Units;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options of {@code send} and {@code publish} that set the properties, headers and binary body of a message. */
public final class MessageOptions {
    /** The highest value that {@code max-message-bytes} can have on any node. */
    private static final int BODY_BYTES_MAX = 1 << 20;

    @Option(
            names = "--property",
            paramLabel = "NAME[:TYPE]=VALUE",
            description = "Message property; repeatable. TYPE is " + PropertyParser.TYPES
                    + " (default: string); a binary value is Base64")
    private List<String> properties = List.of();

    @Option(names = "--correlation-id", paramLabel = "ID", description = "Correlation ID (JMSCorrelationID)")
    private @Nullable String correlationId;

    @Option(names = "--reply-to", paramLabel = "NAME", description = "Queue or topic for replies (JMSReplyTo)")
    private @Nullable String replyTo;

    @Option(
            names = "--reply-to-type",
            paramLabel = "KIND",
            description = "Whether --reply-to names a queue or a topic (default: queue)")
    private @Nullable String replyToType;

    @Option(names = "--type", paramLabel = "TYPE", description = "Application-defined message type (JMSType)")
    private @Nullable String type;

    @Option(names = "--priority", paramLabel = "N", description = "Priority, from 0 (lowest) to 9 (default: 4)")
    private @Nullable Integer priority;

    @Option(
            names = "--ttl",
            paramLabel = "SECONDS",
            converter = Units.SecondsConverter.class,
            description = "Time to live, after which the message expires")
    private @Nullable Long ttlSeconds;

    @Option(names = "--group", paramLabel = "ID", description = "Message group (JMSXGroupID)")
    private @Nullable String group;

    @Option(
            names = "--content-type",
            paramLabel = "TYPE",
            description = "Media type of the body, such as application/json")
    private @Nullable String contentType;

    @Option(names = "--traceparent", paramLabel = "VALUE", description = "W3C Trace Context traceparent")
    private @Nullable String traceparent;

    @Option(names = "--tracestate", paramLabel = "VALUE", description = "W3C Trace Context tracestate")
    private @Nullable String tracestate;

    @Option(
            names = "--deduplication-id",
            paramLabel = "ID",
            description = "Makes the command safe to repeat: a repetition with the same ID stores nothing")
    private @Nullable String deduplicationId;

    @Option(
            names = "--binary",
            paramLabel = "FILE",
            description = "Send the bytes of this file as a binary body, in place of BODY; -: read standard input")
    private @Nullable String binaryFile;

    /** Returns the CMQ API parameters for the options that were given. The node validates their values. */
    public Map<String, String> parameters(CommandLine command) {
        var parameters = new HashMap<>(new PropertyParser(command).parse(properties));
        put(parameters, "correlationId", correlationId);
        put(parameters, "replyTo", replyTo);
        put(parameters, "replyToType", replyToType);
        put(parameters, "msgType", type);
        put(parameters, "priority", priority);
        put(parameters, "ttlSeconds", ttlSeconds);
        put(parameters, "groupId", group);
        put(parameters, "contentType", contentType);
        put(parameters, "traceparent", traceparent);
        put(parameters, "tracestate", tracestate);
        put(parameters, "deduplicationId", deduplicationId);
        put(parameters, "msgBodyEncoding", binaryFile == null ? null : "base64");
        return parameters;
    }

    private static void put(Map<String, String> parameters, String name, @Nullable Object value) {
        if (value != null) {
            parameters.put(name, value.toString());
        }
    }

    /**
     * Returns the body that {@code --binary} names, encoded as Base64, or an empty result without that option.
     *
     * @param bodies the BODY arguments of the command
     */
    public Optional<String> binaryBody(CommandLine command, List<String> bodies, InputStream standardInput)
            throws IOException {
        if (binaryFile == null) {
            return Optional.empty();
        }
        if (!bodies.equals(List.of(StdinBodyReader.NAME))) {
            throw new ParameterException(command, "--binary cannot be combined with a BODY argument");
        }
        return Optional.of(encodedBody(command, binaryFile, standardInput));
    }

    /** Returns the bytes of the file that {@code --binary} names, encoded as Base64. */
    public static String encodedBody(CommandLine command, String binaryFile, InputStream standardInput)
            throws IOException {
        if (binaryFile.equals(StdinBodyReader.NAME)) {
            return encode(command, binaryFile, standardInput);
        }
        try (var file = Files.newInputStream(Path.of(binaryFile))) {
            return encode(command, binaryFile, file);
        }
    }

    private static String encode(CommandLine command, String binaryFile, InputStream input) throws IOException {
        var bytes = input.readNBytes(BODY_BYTES_MAX + 1);
        if (bytes.length == 0 || bytes.length > BODY_BYTES_MAX) {
            throw new ParameterException(
                    command,
                    "--binary " + binaryFile + ": the body is " + (bytes.length == 0 ? "empty" : "too large")
                            + "; allowed: 1 to " + BODY_BYTES_MAX + " bytes");
        }
        return Base64.getEncoder().encodeToString(bytes);
    }
}
