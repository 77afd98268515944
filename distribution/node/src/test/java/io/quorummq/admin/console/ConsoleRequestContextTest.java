/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.net.InetAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ConsoleRequestContextTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
        false, 127.0.0.1, localhost:9090,         true
        false, ::1,       [::1]:9090,             true
        false, 127.0.0.1, 127.0.0.1.example:9090, false
        false, 127.0.0.1, '',                     false
        false, 192.0.2.1, localhost:9090,         false
        true,  192.0.2.1, mq.example:9443,        true
        """)
    void requiresLoopbackClientAndHostWithoutTls(boolean isTls, String client, String host, boolean isServed)
            throws Exception {
        var site = new ConsoleRequestContext(isTls, InetAddress.getByName(client), host);

        assertThat(catchThrowable(site::requirePrivate) == null).isEqualTo(isServed);
    }
}
