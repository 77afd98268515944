/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;

/** An OpenID Connect provider on loopback, which publishes its key and issues access tokens. */
final class MockOidcIssuer implements AutoCloseable {
    static final String AUDIENCE = "quorummq";

    private final KeyPair keys = newKeys();
    private final HttpServer server;

    MockOidcIssuer() throws IOException, GeneralSecurityException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), 0);
        var key = (RSAPublicKey) keys.getPublic();
        serve("/.well-known/openid-configuration", """
                {"issuer": "%1$s", "jwks_uri": "%1$s/keys"}""".formatted(url()));
        serve("/keys", """
                {"keys": [{"kty": "RSA", "use": "sig", "alg": "RS256", "kid": "1", "n": "%s", "e": "%s"}]}
                """.formatted(encode(key.getModulus()), encode(key.getPublicExponent())));
        server.start();
    }

    private static KeyPair newKeys() throws GeneralSecurityException {
        var generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2048);
        return generator.generateKeyPair();
    }

    private void serve(String path, String json) {
        server.createContext(path, exchange -> {
            var body = json.getBytes(UTF_8);
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
    }

    private String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** Returns the declaration for {@code login.config}, as an Artemis broker would have it. */
    String loginModule() {
        return """
                org.apache.activemq.artemis.spi.core.security.jaas.OIDCLoginModule sufficient
                    provider="%s"
                    audience="%s"
                    rolesPaths="groups";
                """.formatted(url(), AUDIENCE);
    }

    /** Returns the claims of a token, as JSON. */
    String claims(String user, String group, String audience, Instant expiry) {
        return """
                {"iss": "%s", "azp": "tests", "sub": "%s", "groups": ["%s"], "aud": "%s", "exp": %s}
                """.formatted(url(), user, group, audience, expiry.getEpochSecond());
    }

    String signed(String claims) throws GeneralSecurityException {
        return signed(claims, keys);
    }

    /** Returns a token that names this issuer's key but is signed with another one. */
    static String signedWithUnknownKey(String claims) throws GeneralSecurityException {
        return signed(claims, newKeys());
    }

    static String unsigned(String claims) {
        return content("{\"alg\": \"none\"}", claims) + ".";
    }

    private static String signed(String claims, KeyPair signer) throws GeneralSecurityException {
        var content = content("{\"alg\": \"RS256\", \"kid\": \"1\"}", claims);
        var signature = Signature.getInstance("SHA256withRSA");
        signature.initSign(signer.getPrivate());
        signature.update(content.getBytes(UTF_8));
        return content + "." + encode(signature.sign());
    }

    private static String content(String header, String claims) {
        return encode(header.getBytes(UTF_8)) + "." + encode(claims.strip().getBytes(UTF_8));
    }

    /** A JSON web key has no sign byte. */
    private static String encode(BigInteger number) {
        var bytes = number.toByteArray();
        return encode(Arrays.copyOfRange(bytes, bytes[0] == 0 ? 1 : 0, bytes.length));
    }

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
