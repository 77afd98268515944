/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.queue;

import io.quorummq.cli.client.MessageOptions;
import io.quorummq.cli.client.PropertyParser;
import io.quorummq.cli.option.NonBlankConverter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options of {@code queue move|redrive} that change the messages on their way. */
final class EditOptions {
    @Option(names = "--body", paramLabel = "TEXT", description = "New body")
    private @Nullable String body;

    @Option(
            names = "--binary",
            paramLabel = "FILE",
            description = "Use the bytes of this file as the new body of a bytes message")
    private @Nullable Path file;

    @Option(
            names = "--property",
            paramLabel = "NAME[:TYPE]=VALUE",
            description = "Property to set; repeatable. TYPE is " + PropertyParser.TYPES + " (default: string)")
    private List<String> properties = List.of();

    @Option(
            names = "--remove-property",
            paramLabel = "NAME",
            converter = NonBlankConverter.class,
            description = "Property to remove; repeatable")
    private List<String> removed = List.of();

    Map<String, String> parameters(CommandLine command) throws IOException {
        var parameters = new HashMap<>(new PropertyParser(command).parse(properties));
        if (body != null && file != null) {
            throw new ParameterException(command, "--binary cannot be combined with --body");
        }
        if (body != null) {
            parameters.put("msgBody", body);
        }
        if (file != null) {
            parameters.put("msgBody", MessageOptions.encodedBody(command, file.toString(), System.in));
            parameters.put("msgBodyEncoding", "base64");
        }
        for (var i = 0; i < removed.size(); i++) {
            parameters.put("removeProperty." + i, removed.get(i));
        }
        return parameters;
    }
}
