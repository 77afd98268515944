/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.option;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Reads a message body from standard input. */
public record StdinBodyReader(InputStream input) {
    /** The argument that stands for standard input in place of a body. */
    public static final String NAME = "-";

    private static final Pattern LAST_LINE_END = Pattern.compile("\\r?\\n\\z");

    /**
     * Reads the body.
     *
     * @param exact whether to keep the trailing newline, which {@code echo} and editors append but which is usually
     *     not meant to be part of the text
     */
    public String read(CommandSpec command, boolean exact) throws IOException {
        try {
            var text = UTF_8.newDecoder()
                    .decode(ByteBuffer.wrap(input.readAllBytes()))
                    .toString();
            return exact ? text : LAST_LINE_END.matcher(text).replaceFirst("");
        } catch (CharacterCodingException e) {
            throw new ParameterException(
                    command.commandLine(), "standard input is not UTF-8 text; use --binary - to send it as bytes", e);
        }
    }
}
