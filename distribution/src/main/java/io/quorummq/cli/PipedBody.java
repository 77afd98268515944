/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.file.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** The body of a message that comes on standard input. */
record PipedBody(InputStream input) {
    /** Stands for standard input where a body is expected. */
    static final String NAME = "-";

    private static final Pattern LAST_LINE_END = Pattern.compile("\\r?\\n\\z");

    /** @param exact with its last line end: what {@code echo} and editors put behind a text is not meant to be part of it */
    String read(CommandSpec command, boolean exact) throws IOException {
        var bytes = input.readAllBytes();
        try {
            return exact
                    ? UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString()
                    : LAST_LINE_END.matcher(TextFile.decode(bytes)).replaceFirst("");
        } catch (CharacterCodingException e) {
            throw new ParameterException(
                    command.commandLine(),
                    "standard input is not UTF-8 text, which the CMQ API requires for messages",
                    e);
        }
    }
}
