/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.quorummq.testing.FuzzTarget;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The login must not depend on how the network divides the bytes, and the responses must stay small. */
final class OpeningFuzzTest extends FuzzTarget {
    @Override
    protected List<String> examples() {
        return Stream.of(
                        LoginScannerTest.openingsOfBob(),
                        LoginScannerTest.openingsWithPassword(),
                        LoginScannerTest.openingsWithoutUser())
                .flatMap(openings -> openings.filter(opening -> opening.length() < 1_000))
                .toList();
    }

    @Override
    protected void check(byte[] input) {
        assertThat(scan(input, 7)).isEqualTo(scan(input, Integer.MAX_VALUE));
    }

    private static Optional<PresentedLogin> scan(byte[] input, int readBytes) {
        var scanner = LoginScannerTest.newScanner();
        var bytes = Unpooled.wrappedBuffer(input);
        var responses = Unpooled.buffer();
        var login = Optional.<PresentedLogin>empty();
        while (login.isEmpty() && bytes.isReadable()) {
            login = scanner.read(bytes.readSlice(Math.min(readBytes, bytes.readableBytes())), responses);
        }
        assertThat(scanner.finish(handler -> {}).readableBytes() + responses.readableBytes())
                .isLessThan(1_000 + 10 * input.length);
        return login;
    }
}
