/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.login;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpServer;
import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import io.quorummq.core.credential.LoginRequest;
import io.quorummq.core.login.DirectoryException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests logins with tokens against a provider on loopback that rotates its keys and fails. */
final class TokenLoginTest {
    private static final String MODULES = "org.apache.activemq.artemis.spi.core.security.jaas.";
    private static final RSAKey FIRST = newKey("first");
    private static final RSAKey SECOND = newKey("second");

    @TempDir
    Path home;

    private final AtomicReference<Instant> now = new AtomicReference<>(Instant.now());
    private final AtomicInteger keyRequests = new AtomicInteger();
    private final HttpServer provider =
            HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final String url = "http://127.0.0.1:" + provider.getAddress().getPort();
    private volatile List<JWK> published = List.of(FIRST);
    private volatile int status = 200;
    private volatile String issuer = url;

    TokenLoginTest() throws IOException {
        provider.createContext("/", exchange -> {
            var isForKeys = exchange.getRequestURI().getPath().equals("/keys");
            keyRequests.addAndGet(isForKeys ? 1 : 0);
            var json = isForKeys
                    ? new JWKSet(published).toString()
                    : "{\"issuer\": \"%s\", \"jwks_uri\": \"%s/keys\"}".formatted(issuer, url);
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(json.getBytes(UTF_8));
            exchange.close();
        });
        provider.start();
    }

    @AfterEach
    void stop() {
        provider.stop(0);
    }

    @ParameterizedTest
    @ValueSource(ints = {404, 429, 503})
    void outageIsReportedAsSuchAndEndsWithTheProviders(int failure) throws Exception {
        var directory = directory("");
        status = failure;
        assertThat(failureOf(directory, token(FIRST, claims())).isOutage()).isTrue();

        status = 200;
        advance(Duration.ofSeconds(5));

        assertThat(directory.authenticate(token(FIRST, claims())).groups()).containsExactly("shop");
    }

    @Test
    void keysSurviveAFailedFetchButNotTheirWithdrawal() throws Exception {
        var directory = directory("");
        directory.authenticate(token(FIRST, claims()));
        status = 503;
        advance(Duration.ofHours(2));

        assertThat(directory.authenticate(token(FIRST, claims())).name()).isEqualTo("alice");
        assertThat(failureOf(directory, token(SECOND, claims())).isOutage()).isTrue();

        status = 200;
        published = List.of(SECOND);
        advance(Duration.ofSeconds(5));
        directory.authenticate(token(SECOND, claims()));
        assertThat(failureOf(directory, token(FIRST, claims())).isOutage()).isFalse();
    }

    @Test
    void unknownKeyIsFetchedAtALimitedRate() throws Exception {
        var directory = directory("");
        for (var i = 0; i < 20; i++) {
            assertThat(failureOf(directory, token(SECOND, claims())).isOutage()).isFalse();
        }
        assertThat(keyRequests).hasValue(1);

        published = List.of(FIRST, SECOND);
        advance(Duration.ofSeconds(5));

        assertThat(directory.authenticate(token(SECOND, claims())).name()).isEqualTo("alice");
        assertThat(keyRequests).hasValue(2);
    }

    @Test
    void issuerIsThatOfTheDiscoveryDocumentUnlessOthersAreSet() throws Exception {
        var foreign = token(FIRST, claims().issuer("https://other.example/"));
        assertThat(failureOf(directory(""), foreign)).hasMessageContainingAll("https://other.example/", url);

        var directory = directory("issuer=\"https://first.example, https://other.example/\"");
        assertThat(directory.authenticate(foreign).name()).isEqualTo("alice");
        assertThat(failureOf(directory, token(FIRST, claims()))).hasMessageContaining("issuer");
    }

    @ParameterizedTest
    @ValueSource(strings = {"anna jones", "anna smith", " anna", "anna"})
    void userIsTheWholeFirstClaim(String name) throws Exception {
        var directory = directory("identityPaths=\"preferred_username, sub\"");

        assertThat(directory
                        .authenticate(token(FIRST, claims().claim("preferred_username", name)))
                        .name())
                .isEqualTo(name);
    }

    @ParameterizedTest
    @CsvSource({
        "at+jwt, , true",
        "application/AT+JWT, , true",
        "JWT, app, true",
        "JWT, , false",
        "logout+jwt, app, false"
    })
    void standardAccessTokenNeedsNoAuthorizedParty(String type, @Nullable String party, boolean isAccepted)
            throws Exception {
        var request = new LoginRequest(null, signed(FIRST, type, claims().claim("azp", party)), List.of(), null);

        assertThat(catchThrowable(() -> directory("").authenticate(request)) == null)
                .isEqualTo(isAccepted);
    }

    @Test
    void foreignDiscoveryDocumentNeedsTheOption() throws Exception {
        issuer = "https://other.example";
        var token = token(FIRST, claims().issuer(issuer));

        assertThat(failureOf(directory(""), token)).hasMessageContainingAll("discovery document", issuer);
        assertThat(directory("issuer=\"" + issuer + "\"").authenticate(token).name())
                .isEqualTo("alice");
    }

    @Test
    void emptyKeySetWithdrawsAllKeys() throws Exception {
        var directory = directory("");
        directory.authenticate(token(FIRST, claims()));

        published = List.of();
        advance(Duration.ofSeconds(5));

        assertThat(failureOf(directory, token(SECOND, claims())).isOutage()).isFalse();
        assertThat(failureOf(directory, token(FIRST, claims())).isOutage()).isFalse();
    }

    @Test
    void entraVersion1TokenNamesItsClientInAppid() throws Exception {
        var token = token(FIRST, claims().claim("azp", null).claim("appid", "app"));

        assertThat(directory("").authenticate(token).name()).isEqualTo("alice");
        assertThat(failureOf(directory("requiredClaims=azp"), token)).hasMessageContaining("azp");
    }

    @Test
    void invalidTokensAreRejected() throws Exception {
        var directory = directory("");
        var forged = new RSAKey.Builder(SECOND).keyID(FIRST.getKeyID()).build();
        var anHourAgo = Date.from(Instant.now().minusSeconds(3600));

        assertThat(List.of(
                        token(forged, claims()),
                        token(FIRST, claims().audience("other")),
                        token(FIRST, claims().issuer(null)),
                        token(FIRST, claims().expirationTime(anHourAgo)),
                        token(FIRST, claims().expirationTime(null)),
                        token(FIRST, claims().claim("cnf", Map.of("x5t#256", "abc"))),
                        token(FIRST, claims().claim("cnf", Map.of("x5t#S256", "abc"))),
                        token(FIRST, claims().claim("cnf", Map.of("jkt", "abc"))),
                        new LoginRequest(null, new PlainJWT(claims().build()).serialize(), List.of(), null),
                        new LoginRequest(null, "password", List.of(), null)))
                .noneMatch(request -> failureOf(directory, request).isOutage());
    }

    @Test
    void ldapServerDoesNotSeeAToken() throws Exception {
        try (var ldap = ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            var before = MODULES + """
                    LDAPLoginModule sufficient initialContextFactory="com.sun.jndi.ldap.LdapCtxFactory"
                        connectionURL="ldap://127.0.0.1:%d" connectionUsername="cn=broker" connectionPassword="secret"
                        connectionProtocol="s" authentication="simple";
                    """.formatted(ldap.socket().getLocalPort());

            var user = directory(before, "")
                    .authenticate(LoginRequest.ofPassword("alice", signed(FIRST, "JWT", claims())));

            assertThat(user.name()).isEqualTo("alice");
            var required = directory(before.replace("sufficient", "required"), "");
            assertThat(failureOf(required, LoginRequest.ofPassword("alice", signed(FIRST, "JWT", claims()))))
                    .hasMessageContaining("not an LDAP password");
            ldap.configureBlocking(false);
            assertThat(ldap.accept()).isNull();
        }
    }

    private JaasDirectory directory(String options) throws IOException {
        return directory("", options);
    }

    private JaasDirectory directory(String earlierModules, String options) throws IOException {
        var etc = Files.createDirectories(home.resolve("etc"));
        Files.writeString(
                etc.resolve("login.config"),
                "activemq { %s %sOIDCLoginModule sufficient provider=\"%s/\" audience=mq rolesPaths=groups %s; };"
                        .formatted(earlierModules, MODULES, url, options));
        var brokerXml = Files.writeString(
                etc.resolve("broker.xml"),
                "<configuration xmlns='urn:activemq'><core xmlns='urn:activemq:core'/></configuration>");
        var domains = new JaasDomains(BrokerConfiguration.read(brokerXml, home), home);
        return new JaasDirectory(domains, Duration.ofSeconds(1), now::get);
    }

    private void advance(Duration time) {
        now.updateAndGet(before -> before.plus(time));
    }

    private JWTClaimsSet.Builder claims() {
        return new JWTClaimsSet.Builder()
                .issuer(url)
                .subject("alice")
                .audience("mq")
                .claim("azp", "app")
                .claim("groups", List.of("shop"))
                .expirationTime(Date.from(Instant.now().plusSeconds(3600)));
    }

    private static LoginRequest token(RSAKey key, JWTClaimsSet.Builder claims) throws JOSEException {
        return new LoginRequest(null, signed(key, "JWT", claims), List.of(), null);
    }

    private static String signed(RSAKey key, String type, JWTClaimsSet.Builder claims) throws JOSEException {
        var header =
                new JWSHeader.Builder(JWSAlgorithm.RS256).keyID(key.getKeyID()).type(new JOSEObjectType(type));
        var token = new SignedJWT(header.build(), claims.build());
        token.sign(new RSASSASigner(key));
        return token.serialize();
    }

    private static DirectoryException failureOf(JaasDirectory directory, LoginRequest request) {
        var failure = catchThrowable(() -> directory.authenticate(request));
        assertThat(failure).isInstanceOf(DirectoryException.class);
        return (DirectoryException) failure;
    }

    private static RSAKey newKey(String id) {
        try {
            return new RSAKeyGenerator(2048).keyID(id).generate();
        } catch (JOSEException e) {
            throw new IllegalStateException(e);
        }
    }
}
