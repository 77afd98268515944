/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.request;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Pins the encoding of forwarded requests, because nodes of different releases exchange them. */
final class AuthenticatedRequestTest {
    private static final String FORWARDED = "01" // version
            + "0000000000001267" // request ID
            + "0000000000000007" // client request ID
            + "00000000000005dc" // time waited, in milliseconds
            + "0000000b" + "53656e644d657373616765" // SendMessage
            + "0000000e" + "6c6f63616c686f73743a38303830" // localhost:8080
            + "00000008" + "5365637265744964" + "00000005" + "414b494478" // SecretId, AKIDx
            + "00000007" + "6d7367426f6479" + "00000007" + "6772c3bcc39f65"; // msgBody, grüße

    @Test
    void encodingIsStableAcrossReleases() {
        var parameters = new LinkedHashMap<String, String>();
        parameters.put("Signature", "AAAA");
        parameters.put("SecretId", "AKIDx");
        parameters.put("msgBody", "grüße");
        var request =
                new AuthenticatedRequest(4711, 7, "SendMessage", parameters, "localhost:8080", Duration.ofMillis(1500));

        assertThat(HexFormat.of().formatHex(request.encode())).isEqualTo(FORWARDED);

        parameters.remove("Signature");
        var read = AuthenticatedRequest.decode(HexFormat.of().parseHex(FORWARDED));
        assertThat(read).isEqualTo(request);
        assertThat(read.account()).isEqualTo("AKIDx");
    }

    @ParameterizedTest
    @ValueSource(bytes = {1, 2, 3})
    void acceptsEveryVersionThatThePreviousReleaseSends(byte version) {
        var request = new AuthenticatedRequest(1, 0, "SendMessage", Map.of("tenant", "acme"), "host");
        var encoded = request.encode();
        encoded[0] = version;

        assertThat(AuthenticatedRequest.decode(encoded)).isEqualTo(request);
    }
}
