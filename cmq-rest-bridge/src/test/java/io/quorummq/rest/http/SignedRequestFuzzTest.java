/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.CmqException;
import io.quorummq.core.credential.HttpSignature;
import io.quorummq.core.credential.SignatureDiagnostics;
import io.quorummq.core.credential.SignedRequest;
import io.quorummq.testing.FuzzTarget;
import java.util.List;

/** A form and an authorization header are parsed and verified, or rejected with a CMQ error. */
final class SignedRequestFuzzTest extends FuzzTarget {
    private final HttpSignature signatures = new HttpSignature();

    @Override
    protected List<String> examples() {
        return List.of(
                "Action=SendMessage&SecretId=AKIDtest&Signature=c2ln%3D&SignatureMethod=HmacSHA256&msg_body.0=%C3%BC+a",
                "TC3-HMAC-SHA256 Credential=AKIDtest/2026-11-24/tdmq/tc3_request, SignedHeaders=content-type;host,"
                        + " Signature=" + "0".repeat(64));
    }

    @Override
    protected void check(byte[] input) {
        Tc3Signature.parse(new String(input, ISO_8859_1))
                .ifPresent(parsed -> assertThat(parsed.signature()).hasSize(64));
        try {
            var parameters = FormParser.parse(input, "body");
            var request = new SignedRequest("POST", "localhost", parameters);

            assertThat(signatures.verify(CmqFixture.CREDENTIAL, request, List.of("/v2/index.php")))
                    .isFalse();
            new SignatureDiagnostics(signatures).diagnose(CmqFixture.CREDENTIAL, "POST", "localhost", "/", parameters);
        } catch (CmqException rejected) {
            assertThat(rejected.message()).hasSizeLessThan(1_000);
        }
    }
}
