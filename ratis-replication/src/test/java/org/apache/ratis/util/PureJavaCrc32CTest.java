/* SPDX-License-Identifier: Apache-2.0 */
package org.apache.ratis.util;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.replication.consensus.LocalNodeContext;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;
import org.junit.jupiter.api.Test;

final class PureJavaCrc32CTest {
    private static final byte[] DIGITS = "123456789".getBytes(StandardCharsets.US_ASCII);
    /** The check value of CRC-32C (RFC 3720, appendix B.4 has more). */
    private static final long SUM_OF_DIGITS = 0xE3069283L;

    private final PureJavaCrc32C sum = new PureJavaCrc32C();

    @Test
    void checksumsMatchCrc32C() {
        sum.update(DIGITS, 0, DIGITS.length);
        assertThat(sum.getValue()).isEqualTo(SUM_OF_DIGITS);

        sum.reset();
        sum.update(ByteBuffer.allocateDirect(DIGITS.length).put(DIGITS).flip());
        assertThat(sum.getValue()).isEqualTo(SUM_OF_DIGITS);

        sum.reset();
        for (var digit : DIGITS) {
            sum.update(digit);
        }
        assertThat(sum.getValue()).isEqualTo(SUM_OF_DIGITS);
    }

    @Test
    void replacementIsInterchangeableWithRatisClass() throws Exception {
        var ratisJar = SizeInBytes.class.getProtectionDomain().getCodeSource().getLocation();
        try (var ratisOnly = new URLClassLoader(new URL[] {ratisJar}, null)) {
            var original = ratisOnly.loadClass(PureJavaCrc32C.class.getName());
            var originalSum = (Checksum) original.getConstructor().newInstance();
            originalSum.update(DIGITS, 0, DIGITS.length);

            assertThat(PureJavaCrc32C.class.getDeclaredFields()).anyMatch(field -> field.getType() == CRC32C.class);
            assertThat(originalSum.getValue()).isEqualTo(SUM_OF_DIGITS);
            assertThat(publicMethods(PureJavaCrc32C.class))
                    .as("Ratis changed PureJavaCrc32C; adapt or remove the class that shadows it")
                    .containsExactlyInAnyOrderElementsOf(publicMethods(original));
        }
    }

    @Test
    void replacementIsUsedIfRatisIsFirstOnTheClassPath() throws Exception {
        var path = new ArrayList<>(
                List.of(SizeInBytes.class.getProtectionDomain().getCodeSource().getLocation()));
        for (var entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            path.add(Path.of(entry).toUri().toURL());
        }
        try (var node = new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            Class.forName(LocalNodeContext.class.getName(), true, node);

            assertThat(node.loadClass(PureJavaCrc32C.class.getName()).getDeclaredFields())
                    .anyMatch(field -> field.getType() == CRC32C.class);
        }
    }

    private static List<String> publicMethods(Class<?> type) {
        return Stream.of(type.getMethods())
                .map(method -> method.getReturnType() + " " + method.getName() + List.of(method.getParameterTypes()))
                .toList();
    }
}
