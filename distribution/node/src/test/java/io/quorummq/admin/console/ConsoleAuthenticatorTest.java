/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.LoginRequest;
import io.quorummq.rest.api.Problem;
import io.quorummq.rest.transport.ConnectionLogin;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Failed logins under other names, or from other addresses, do not lock a user out. */
final class ConsoleAuthenticatorTest {
    private static final Credential OPERATOR = new Credential("operator", "key");

    private final ConsoleAuthenticator logins = new ConsoleAuthenticator(
            id -> Optional.of(OPERATOR).filter(known -> known.secretId().equals(id)),
            new UnsupportedSessionStore(),
            Duration.ofHours(1),
            InstantSource.fixed(Instant.EPOCH),
            new SecureRandom());

    @Test
    void userCanLogInFromAddressThatExhaustedItsFailures() {
        IntStream.range(0, 30).forEach(n -> status("guess" + n, "wrong", "proxy"));

        assertThat(status("unknown", "wrong", "proxy")).isEqualTo(429);
        assertThat(status("operator", "wrong", "proxy")).isEqualTo(429);
        assertThat(IntStream.range(0, 10).map(n -> status("operator", "key", "proxy")))
                .containsOnly(200);
    }

    @Test
    void userCanLogInWhileAddressTableIsFull() {
        IntStream.range(0, 1000).forEach(n -> status("guess", "wrong", "address" + n));

        assertThat(IntStream.range(0, 10).map(n -> status("operator", "key", "office")))
                .containsOnly(200);
    }

    @Test
    void keyGuessingForOneUserStaysLimited() {
        IntStream.range(0, 30).forEach(n -> status("guess" + n, "wrong", "proxy"));
        IntStream.range(0, 5).forEach(n -> status("operator", "wrong", "proxy"));

        assertThat(status("operator", "key", "proxy")).isEqualTo(429);
        assertThat(status("operator", "key", "office")).isEqualTo(200);
    }

    private int status(String user, String key, String address) {
        try {
            logins.authenticate(LoginRequest.ofPassword(user, key), address, new ConnectionLogin())
                    .join();
            return 200;
        } catch (Problem e) {
            return e.status();
        }
    }

    /** A session store that supports no operation, because Basic authentication uses no session. */
    private static final class UnsupportedSessionStore implements SessionStore {
        @Override
        public CompletableFuture<Void> begin(ConsoleSession session) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<Optional<ConsoleSession>> find(String id) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<Void> end(String id) {
            throw new UnsupportedOperationException();
        }
    }
}
