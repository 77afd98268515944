/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.HashedKey;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.rest.http.FakeDirectory;
import io.quorummq.rest.transport.ConnectionLogin;
import io.quorummq.rest.transport.LoginThrottle;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.eclipse.jetty.http.HttpFields;
import org.junit.jupiter.api.Test;

/** Tests which logins are accepted. Client addresses are only values here; no connection is opened. */
final class RestAuthenticatorTest {
    private static final String HERE = "127.0.0.1";
    private static final String REMOTE = "192.0.2.1";
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final Map<String, Credential> USERS = Map.of(
            "shop",
            new Credential("shop", "older").withKey("new:er"),
            "imported",
            new Credential("imported", HashedKey.hashPassword("secret", RANDOM)));

    private final List<Duration> delays = new ArrayList<>();
    private Instant now = Instant.EPOCH;
    private RestAuthenticator authenticator = authenticator(false);

    @Test
    void bothKeysOfARotationAndHashedPasswordsAreAccepted() {
        assertThat(login("shop:older", HERE)).isEqualTo("shop");
        assertThat(login("shop:new:er", HERE)).isEqualTo("shop");
        assertThat(login("imported:secret", HERE)).isEqualTo("imported");
        for (var wrong : List.of(
                "shop:",
                "shop",
                ":older",
                "Shop:older",
                "imported:" + USERS.get("imported").secretKey())) {
            assertThat(login(wrong, HERE)).as(wrong).isEqualTo("UNAUTHENTICATED");
        }
    }

    @Test
    void otherMachinesNeedTlsUnlessPlaintextIsAllowed() {
        assertThat(login("shop:older", "::1", false)).isEqualTo("shop");
        assertThat(login("shop:older", REMOTE, true)).isEqualTo("shop");
        assertThat(login("shop:older", REMOTE, false)).isEqualTo("TLS_REQUIRED");
        assertThat(login("", REMOTE, false)).isEqualTo("TLS_REQUIRED");

        authenticator = authenticator(true);

        assertThat(login("shop:older", REMOTE, false)).isEqualTo("shop");
    }

    @Test
    void guessingDelaysOnlyThatUserAtThatAddressForAMinute() {
        for (var i = 0; i < 5; i++) {
            assertThat(login("shop:guess" + i, "2001:db8::" + i)).isEqualTo("UNAUTHENTICATED");
        }

        assertThat(login("shop:guess5", "2001:db8::99")).isEqualTo("TOO_MANY_FAILED_LOGINS");
        assertThat(login("shop:new:er", "2001:db8::99")).isEqualTo("shop");
        assertThat(login("imported:secret", "2001:db8::99")).isEqualTo("imported");
        assertThat(login("shop:older", "2001:db8:1::1")).isEqualTo("shop");
        now = now.plusSeconds(60);
        assertThat(login("shop:older", "2001:db8::99")).isEqualTo("shop");
        assertThat(delays).containsExactly(Duration.ofSeconds(1), Duration.ofSeconds(2));
    }

    @Test
    void floodOfGuessesIsNotVerifiedAndLeavesRecentLoginsAlone() {
        enableExternalLogins();
        assertThat(login("shop:older", HERE)).isEqualTo("shop");
        assertThat(login("alice:wonder", HERE)).isEqualTo(FakeDirectory.ALICE.account());

        IntStream.range(0, 80).forEach(i -> login("shop:guess" + i, HERE));
        IntStream.range(0, 80).forEach(i -> login("alice:guess" + i, HERE));

        assertThat(login("shop:new:er", HERE)).isEqualTo("TOO_MANY_FAILED_LOGINS");
        assertThat(login("shop:older", HERE)).isEqualTo("shop");
        assertThat(login("alice:wonder", HERE)).isEqualTo(FakeDirectory.ALICE.account());
        assertThat(delays).hasSize(2 * 10);
    }

    @Test
    void floodOfGuessesLeavesAConnectionWithAShortKeyAloneUntilItTriesAnother() {
        enableExternalLogins();
        for (var valid : List.of("shop:older", "alice:wonder")) {
            var connection = new ConnectionLogin();
            Consumer<String> request = login -> authenticator
                    .authenticate(
                            HttpFields.build().put("Authorization", basic(login)),
                            address(HERE),
                            true,
                            List.of(),
                            connection)
                    .join();
            request.accept(valid);

            IntStream.range(0, 200).forEach(i -> login(valid + i, HERE));

            assertThat(login(valid, HERE)).isEqualTo("TOO_MANY_FAILED_LOGINS");
            request.accept(valid);
            request.accept(valid);
            assertThatThrownBy(() -> request.accept(valid + "x")).isInstanceOf(Problem.class);
            assertThatThrownBy(() -> request.accept(valid)).isInstanceOf(Problem.class);
        }
    }

    @Test
    void outdatedKeysAndInventedNamesDoNotLockOutClientsAtTheSameAddress() {
        var outcomes = IntStream.range(0, 100).mapToObj(i -> List.of(login("shop:stale", HERE), login(i + ":x", HERE)));

        assertThat(outcomes.toList().get(99)).containsOnly("TOO_MANY_FAILED_LOGINS");
        assertThat(login("shop:older", HERE)).isEqualTo("shop");
    }

    @Test
    void failuresFromManyAddressesUseBoundedMemoryAndBlockNobodyElse() throws Exception {
        var failures = new LoginThrottle(() -> now);

        for (var i = 0; i < LoginThrottle.ENTRIES_MAX; i++) {
            failures.failed(InetAddress.getByAddress(new byte[] {10, 0, (byte) (i >> 8), (byte) i}), "shop", "x", true);
        }

        assertThat(failures.size()).isEqualTo(LoginThrottle.ENTRIES_MAX);
        assertThat(failures.reserveTurn(address(REMOTE), "shop", "older")).contains(Duration.ZERO);
    }

    @Test
    void passwordsAndTokensOfExternalUsersAreAcceptedOnlyIfEnabled() {
        assertThat(login("alice:wonder", HERE)).isEqualTo("UNAUTHENTICATED");
        assertThat(start("Bearer wonder", HERE, true)).isCompletedWithValue("UNAUTHENTICATED");

        enableExternalLogins();

        assertThat(login("alice:wonder", HERE)).isEqualTo(FakeDirectory.ALICE.account());
        assertThat(login("alice:wrong", HERE)).isEqualTo("UNAUTHENTICATED");
        assertThat(login("shop:wonder", HERE)).isEqualTo("UNAUTHENTICATED");
        assertThat(start("bearer wonder", HERE, true)).isCompletedWithValue(FakeDirectory.ALICE.account());
        assertThat(start("Bearer wrong", HERE, true)).isCompletedWithValue("INVALID_TOKEN");
        assertThat(start("Bearer wonder", REMOTE, false)).isCompletedWithValue("TLS_REQUIRED");
    }

    @Test
    void directoryOutageNeitherDelaysBuiltInCredentialsNorCountsAsGuessing() {
        var directory = enableExternalLogins();
        directory.freeze();

        var waiting = IntStream.range(0, 10)
                .mapToObj(i -> start(basic("alice:wonder"), HERE, true))
                .toList();

        assertThat(waiting).noneMatch(CompletableFuture::isDone);
        assertThat(start(basic("shop:older"), HERE, true)).isCompletedWithValue("shop");
        directory.timeOut();
        assertThat(waiting.stream().map(CompletableFuture::join)).containsOnly("UNAVAILABLE");
        assertThat(login("alice:wonder", HERE)).isEqualTo(FakeDirectory.ALICE.account());
    }

    @Test
    void concurrentGuessesUnderOtherSpellingsShareOneLimit() {
        var directory = enableExternalLogins();
        directory.freeze();
        var guesses = Stream.of("alice:1", "Alice:2", "ALICE:3", " alice:4", "alice :5", "alice:wonder")
                .map(guess -> start(basic(guess), HERE, true))
                .toList();

        directory.thaw();

        assertThat(guesses.get(4)).isCompletedWithValue("UNAUTHENTICATED");
        assertThat(guesses.get(5)).isCompletedWithValue(FakeDirectory.ALICE.account());
        assertThat(delays).containsExactly(Duration.ofSeconds(1));
        assertThat(login("alice:wonder", REMOTE)).isEqualTo(FakeDirectory.ALICE.account());
    }

    private FakeDirectory enableExternalLogins() {
        var directory = new FakeDirectory(id -> Optional.ofNullable(USERS.get(id)));
        authenticator = new RestAuthenticator(directory.credentials(), false, () -> now, RANDOM, this::recordDelay);
        return directory;
    }

    private RestAuthenticator authenticator(boolean allowsPlaintext) {
        return new RestAuthenticator(
                id -> Optional.ofNullable(USERS.get(id)), allowsPlaintext, () -> now, RANDOM, this::recordDelay);
    }

    private Executor recordDelay(Duration delay) {
        delays.add(delay);
        return Runnable::run;
    }

    private String login(String login, String client) {
        return login(login, client, true);
    }

    /** Returns the authenticated user, or the type of the problem. */
    private String login(String login, String client, boolean isTls) {
        return start(basic(login), client, isTls).join();
    }

    private static String basic(String login) {
        return "basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8));
    }

    private CompletableFuture<String> start(String authorization, String client, boolean isTls) {
        var headers = HttpFields.build().put("Authorization", authorization);
        return CompletableFuture.completedFuture(headers)
                .thenCompose(same ->
                        authenticator.authenticate(same, address(client), isTls, List.of(), new ConnectionLogin()))
                .exceptionally(failure ->
                        ((Problem) FutureFailure.cause(failure)).type().name());
    }

    private static InetAddress address(String literal) {
        try {
            return InetAddress.getByName(literal);
        } catch (UnknownHostException e) {
            throw new AssertionError(e);
        }
    }
}
