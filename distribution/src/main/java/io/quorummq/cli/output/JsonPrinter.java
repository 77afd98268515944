/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.output;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.SerializableString;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.core.io.CharacterEscapes;
import com.fasterxml.jackson.core.io.SerializedString;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import io.quorummq.core.json.Json;
import java.io.IOException;
import java.io.PrintWriter;
import org.jspecify.annotations.Nullable;

/** Prints a JSON value followed by a line separator. */
public final class JsonPrinter {
    private static final JsonFactory JSON = JsonFactory.builder()
            .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
            // Escape non-ASCII characters, which would be printed as question marks in a locale that lacks them.
            .configure(JsonWriteFeature.ESCAPE_NON_ASCII, !System.out.charset().equals(UTF_8))
            .build();

    private JsonPrinter() {}

    public static void print(PrintWriter out, Object value) throws IOException {
        try (var json = JSON.createGenerator(out)) {
            json.setCharacterEscapes(new ControlCharacterEscapes());
            Json.write(json, value);
        }
        out.println();
    }

    /** Also escapes the control characters U+0080 to U+009F, which JSON allows but some terminals execute. */
    private static final class ControlCharacterEscapes extends CharacterEscapes {
        private final int[] ascii = standardAsciiEscapesForJSON();

        @Override
        public int[] getEscapeCodesForAscii() {
            return ascii;
        }

        @Override
        public @Nullable SerializableString getEscapeSequence(int character) {
            return Character.isISOControl(character)
                    ? new SerializedString(Terminal.printable((char) character))
                    : null;
        }
    }
}
