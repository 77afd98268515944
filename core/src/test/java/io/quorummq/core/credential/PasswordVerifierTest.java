/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.credential;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.SecureRandom;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PasswordVerifierTest {
    /** The verifier of the password "pencil" in the example of RFC 7677. */
    private static final String PENCIL = "SCRAM-SHA-256$4096:W22ZaJ0SNY7soEsUEjb6gQ=="
            + "$WG5d8oPm3OtcPnkdi4Uo7BkeZkBFzpcXkuLmtbsT4qY=:wfPLwcE6nTWhTAmQ7tl2KeoiWGPlZqQxSrmfPwDl2dU=";

    private static final List<String> KEYS = List.of(PENCIL);

    private final SecureRandom random = new SecureRandom();
    private final PasswordVerifier passwords = new PasswordVerifier(random);

    @Test
    void verifierHasTheStandardFormat() {
        var salt = KeyVerifier.of(PENCIL).orElseThrow().salt();

        assertThat(KeyVerifier.derive("pencil", salt).text()).isEqualTo(PENCIL);
    }

    @Test
    void onlyThePasswordMatchesItsVerifier() {
        for (var wrong : List.of("", "pencil\0", "Pencil", PENCIL)) {
            assertThat(passwords.matchingKey(KEYS, wrong)).isEmpty();
        }
        assertThat(passwords.matchingKey(KEYS, "pencil")).contains(PENCIL);
        assertThat(passwords.matchingKey(KEYS, "pen")).isEmpty();
    }

    @Test
    void noPasswordIsHashedTwiceAndNoneAfterTheRightOne() {
        assertThat(passwords.needsHashing(KEYS, "outdated")).isTrue();
        assertThat(passwords.matchingKey(KEYS, "outdated")).isEmpty();
        assertThat(passwords.needsHashing(KEYS, "outdated")).isFalse();

        assertThat(passwords.matchingKey(KEYS, "pencil")).isPresent();

        assertThat(List.of("pencil", "a new guess")).noneMatch(password -> passwords.needsHashing(KEYS, password));
    }

    @Test
    void olderKeyIsNotHashedAgainWhileNobodyUsesTheNewOne() {
        var both = StoredKeys.withVerifiers(new Credential("app", PENCIL).withKey("pen"), random)
                .keys();

        assertThat(passwords.matchingKey(both, "pencil")).contains(PENCIL);

        assertThat(passwords.needsHashing(both, "pencil")).isFalse();
    }

    @Test
    void onlyKeysThatNeverSignBecomeVerifiers() {
        var signer = new Credential("AKIDapp", "pencil");
        var imported = new Credential("app", HashedKey.hashPassword("pencil", random));
        var repeated = new Credential("app", PENCIL).withKey("pencil");

        assertThat(StoredKeys.withVerifiers(signer, random)).isEqualTo(signer);
        assertThat(StoredKeys.withVerifiers(imported, random)).isEqualTo(imported);
        assertThat(StoredKeys.withVerifiers(repeated, random).keys()).isEqualTo(KEYS);
    }
}
