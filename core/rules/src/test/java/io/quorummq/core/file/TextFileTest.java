/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TextFileTest {
    @TempDir
    private Path directory = Path.of("");

    /** The byte order mark is the character U+FEFF in every encoding. */
    @ParameterizedTest
    @CsvSource({
        "UTF-8, key=Grüße 队列",
        "UTF-8, \uFEFFkey=Grüße 队列",
        "UTF-16LE, \uFEFFkey=Grüße 队列",
        "UTF-16BE, \uFEFFkey=Grüße 队列"
    })
    void textIsDecodedInItsSavedEncoding(String encoding, String saved) throws IOException {
        var file = Files.write(directory.resolve("file"), saved.getBytes(Charset.forName(encoding)));

        assertThat(TextFile.read(file)).isEqualTo("key=Grüße 队列");
    }

    @ParameterizedTest
    @CsvSource({
        "GB18030, GB18030",
        "windows-1252, windows-1252",
        "UTF-8, utf-8",
        "UTF-8, utf-16",
        "UTF-16, UTF-16",
        "UTF-16LE, UTF-16",
        "x-UTF-16LE-BOM, UTF-8"
    })
    void xmlFileMayDeclareItsEncoding(String encoding, String declared) throws IOException {
        var text = "<?xml version=\"1.0\" encoding=\"" + declared + "\"?><name>Grüße</name>";
        var file = Files.write(directory.resolve("file.xml"), text.getBytes(Charset.forName(encoding)));

        assertThat(XmlFile.read(file)).isEqualTo("<?xml version=\"1.0\" encoding=\"UTF-8\"?><name>Grüße</name>");
    }

    @Test
    void unknownDeclaredEncodingIsNamed() throws IOException {
        var file = Files.writeString(directory.resolve("file.xml"), "<?xml version='1.0' encoding='ANSI'?><a/>");

        assertThatThrownBy(() -> XmlFile.read(file)).hasMessageContaining("declares the unknown encoding ANSI");
    }

    @Test
    void blankLinesBeforeXmlDeclarationPreserveLineNumbers() throws IOException {
        var file = Files.writeString(directory.resolve("file.xml"), "\r\n<?xml version='1.0'?>\n<a/>");

        assertThat(XmlFile.read(file)).isEqualTo("\r\n                     \n<a/>");
    }

    @Test
    void decodingErrorNamesTheLine() throws IOException {
        var file = Files.write(directory.resolve("file"), "one\ntwo\nGrüße\n".getBytes(ISO_8859_1));

        assertThatThrownBy(() -> TextFile.read(file))
                .isInstanceOf(CharacterCodingException.class)
                .hasMessage("line 3 is not valid UTF-8 text: save it as UTF-8");
    }

    @ParameterizedTest
    @CsvSource({"UTF-16LE", "UTF-16BE", "X-UTF-32LE-BOM"})
    void encodingIsNotGuessed(String encoding) throws IOException {
        var file = Files.write(directory.resolve("file"), "user=password".getBytes(Charset.forName(encoding)));

        assertThatThrownBy(() -> TextFile.read(file)).hasMessageMatching("line 1 is not valid .*: save it as UTF-8");
    }

    @Test
    void emptyFileDecodesToEmptyString() throws IOException {
        assertThat(TextFile.read(Files.createFile(directory.resolve("file")))).isEmpty();
    }
}
