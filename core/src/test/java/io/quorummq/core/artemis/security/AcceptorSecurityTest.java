/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.core.credential.CredentialException;
import java.security.SecureRandom;
import java.util.Map;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.config.impl.ConfigurationImpl;
import org.junit.jupiter.api.Test;

final class AcceptorSecurityTest {
    private final AcceptorSecurity security = new AcceptorSecurity(new SecureRandom());
    private final Configuration configuration = new ConfigurationImpl();

    @Test
    void networkAcceptorsOfferScramAndPlainUnlessConfiguredOtherwise() throws Exception {
        configuration
                .addAcceptorConfiguration("silent", "tcp://127.0.0.1:5672")
                .addAcceptorConfiguration("explicit", "tcp://127.0.0.1:5673?saslMechanisms=PLAIN")
                .addAcceptorConfiguration("inside", "vm://0");

        security.applyTo(configuration, false);

        assertThat(parametersOf("silent")).containsEntry("saslMechanisms", "SCRAM-SHA-256,PLAIN");
        assertThat(parametersOf("explicit")).containsEntry("saslMechanisms", "PLAIN");
        assertThat(parametersOf("inside")).doesNotContainKey("saslMechanisms");
    }

    @Test
    void onlyPlainIsOfferedWhenSomePasswordsAreHashed() throws Exception {
        configuration
                .addAcceptorConfiguration("silent", "tcp://127.0.0.1:5672")
                .addAcceptorConfiguration("explicit", "tcp://127.0.0.1:5673?saslMechanisms=SCRAM-SHA-256");

        security.applyTo(configuration, true);

        assertThat(parametersOf("silent")).containsEntry("saslMechanisms", "PLAIN");
        assertThat(parametersOf("explicit")).containsEntry("saslMechanisms", "SCRAM-SHA-256");
    }

    @Test
    void loginsAndPermissionsAreNotCached() {
        security.applyTo(configuration, false);

        assertThat(configuration.getAuthenticationCacheSize()).isZero();
        assertThat(configuration.getAuthorizationCacheSize()).isZero();
    }

    @Test
    void clusterUserGetsRandomPassword() {
        var other = new ConfigurationImpl();

        security.applyTo(configuration, false);
        security.applyTo(other, false);

        assertThat(configuration.getClusterPassword()).hasSize(64).isNotEqualTo(other.getClusterPassword());
    }

    @Test
    void configuredClusterPasswordIsKept() {
        configuration.setClusterPassword("the-operator's");

        security.applyTo(configuration, false);

        assertThat(configuration.getClusterPassword()).isEqualTo("the-operator's");
    }

    @Test
    void rejectsConfigurationWithSecurityDisabled() {
        configuration.setSecurityEnabled(false);

        assertThatThrownBy(() -> security.applyTo(configuration, false))
                .isInstanceOf(CredentialException.class)
                .hasMessageContaining("security-enabled");
    }

    private Map<String, Object> parametersOf(String acceptor) {
        return configuration.getAcceptorConfigurations().stream()
                .filter(candidate -> candidate.getName().equals(acceptor))
                .findFirst()
                .orElseThrow()
                .getCombinedParams();
    }
}
