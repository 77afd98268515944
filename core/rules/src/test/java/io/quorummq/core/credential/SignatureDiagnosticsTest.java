/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.credential;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SignatureDiagnosticsTest {
    private static final Credential CREDENTIAL = new Credential("AKIDone", "the-right-key");
    private static final String PATH = "/v2/index.php";

    private final HttpSignature signatures = new HttpSignature();
    private final Map<String, String> parameters =
            new HashMap<>(Map.of("Action", "SendMessage", "SecretId", "AKIDone", "msgBody", "private & dear"));

    @ParameterizedTest
    @CsvSource({
        "POST, broker,      /v2/index.php, without the port of the host",
        "GET,  broker:8080, /v2/index.php, with GET",
        "POST, broker:8080, /,             with the path /",
        "POST, broker:8080, '',            without the path"
    })
    void distinguishesWrongStringToSignFromWrongKey(String method, String host, String path, String mistake) {
        sign(CREDENTIAL, method, host, path);

        assertThat(explained()).startsWith("the key is correct, but the request was signed " + mistake + ";");
    }

    @Test
    void reportsMismatchedSignatureMethod() {
        parameters.put("SignatureMethod", "HmacSHA256");
        var text = new SignedRequest("POST", "broker:8080", parameters)
                .textToSign(PATH, SignedRequest.OmittedValues.NOTHING);
        // Signs with SHA-1 regardless of the parameter.
        parameters.put("Signature", sha1(text));

        assertThat(explained()).startsWith("the key is correct, but the request was signed with a different algorithm");
    }

    @Test
    void reportsExpectedStringToSignWithoutKeyAndBody() {
        sign(new Credential("AKIDone", "another-key"), "POST", "broker:8080", PATH);

        assertThat(explained())
                .isEqualTo("the secretKey is wrong, or a different string was signed; the expected string to sign is"
                        + " POSTbroker:8080/v2/index.php?Action=SendMessage&SecretId=AKIDone&msgBody=…");
    }

    @ParameterizedTest
    @ValueSource(strings = {"signatureKey", "SIGNATUREKEY", "endpoint", "properties", "receiptHandle.1", "Token"})
    void omitsValuesThatMayBeSecret(String name) {
        parameters.put(name, "confidential");
        parameters.put("topicName", "news");
        sign(new Credential("AKIDone", "another-key"), "POST", "broker:8080", PATH);

        assertThat(explained()).contains(name + "=…", "topicName=news").doesNotContain("confidential");
    }

    private String explained() {
        return new SignatureDiagnostics(signatures).diagnose(CREDENTIAL, "POST", "broker:8080", PATH, parameters);
    }

    private void sign(Credential credential, String method, String host, String path) {
        parameters.put("Signature", signatures.sign(credential, new SignedRequest(method, host, parameters), path));
    }

    private static String sha1(String text) {
        try {
            var mac = Mac.getInstance("HmacSHA1");
            mac.init(new SecretKeySpec(CREDENTIAL.secretKey().getBytes(UTF_8), "HmacSHA1"));
            return Base64.getEncoder().encodeToString(mac.doFinal(text.getBytes(UTF_8)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }
}
