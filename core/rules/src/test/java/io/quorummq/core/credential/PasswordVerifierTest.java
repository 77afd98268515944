/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.credential;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.SecureRandom;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PasswordVerifierTest {
    /** The verifier of the password "pencil" in the example of RFC 7677. */
    private static final String PENCIL = "ENC(4096:534352414d2d5348412d323536" + "5b6d99689d12358eeca04b141236fa81:"
            + "586e5df283e6dceb5c3e791d8b8528ec191e664045ce971792e2e6b5bb13e2a6"
            + "c1f3cbc1c13a9d35a14c0990eed97629ea225863e566a4314ab99f3f00e5d9d5)";

    private static final List<String> KEYS = List.of(PENCIL);

    private final SecureRandom random = new SecureRandom();
    private final PasswordVerifier passwords = new PasswordVerifier(random);

    @Test
    void verifierHasTheValuesOfTheStandard() {
        var verifier = KeyVerifier.derive("pencil", new KeyVerifier.Salt(4096, "W22ZaJ0SNY7soEsUEjb6gQ=="));

        assertThat(verifier.storedKey()).isEqualTo("WG5d8oPm3OtcPnkdi4Uo7BkeZkBFzpcXkuLmtbsT4qY=");
        assertThat(verifier.serverKey()).isEqualTo("wfPLwcE6nTWhTAmQ7tl2KeoiWGPlZqQxSrmfPwDl2dU=");
        assertThat(verifier.text()).isEqualTo(PENCIL);
        assertThat(KeyVerifier.of(PENCIL)).contains(verifier);
    }

    @Test
    void verifiersAndImportedHashesAreToldApart() {
        assertThat(HashedKey.isHashed(PENCIL)).isFalse();
        assertThat(KeyVerifier.of(HashedKey.hashPassword("pencil", random))).isEmpty();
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
