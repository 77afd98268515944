/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.ExternalAccount;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which roles and tenant an external user gets. */
final class RoleMappingTest {
    private static final ConfiguredRoles SHOP = new ConfiguredRoles(Set.of("shop", Credential.ADMINISTRATOR), false);
    private static final ConfiguredRoles NONE = new ConfiguredRoles(Set.of(), false);
    private static final Map<String, String> RULES = Map.of(
            "group.Sales Team", "roles=shop,support",
            "group.acme", "tenant=acme",
            "group.globex", "tenant=globex",
            "group.operators", "roles=quorummq-admin",
            "user.carol", "roles=audit tenant=acme");

    private static Credential map(Map<String, String> values, ConfiguredRoles roles, String user, String... groups) {
        return LoginSettings.of(RoleMappingTest.class, values)
                .mapping()
                .credentialOf(new DirectoryUser(user, Set.of(groups), Instant.MAX), roles);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            alice     | shop;staff      | external:alice shop
            alice     | Sales Team      | external:alice shop,support
            alice     | shop;acme       | external.acme:alice shop
            alice     | operators       | external:alice quorummq-admin
            carol     | shop            | external.acme:carol audit,shop
            CN=a b+1% | shop            | external:CN=a%20b+1%25 shop
            """)
    void accountHasTheMappedRolesAndTenantOnEveryNode(String user, String groups, String account) {
        var credential = map(RULES, SHOP, user, groups.split(";", -1));

        assertThat(credential.account()).isEqualTo(account);
        assertThat(ExternalAccount.parse(account)).contains(credential);
        assertThat(credential.userName()).isEqualTo(user);
        assertThat(credential.keys()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            alice | staff            | has no role
            alice | quorummq-admin   | has no role
            alice | acme             | has no role
            alice | shop;acme;globex | allowed: one tenant
            CAROL | shop             | only in case
            """)
    void userWithoutAnUnambiguousMappingIsRejected(String user, String groups, String reason) {
        assertThatThrownBy(() -> map(RULES, SHOP, user, groups.split(";", -1))).hasMessageContaining(reason);
    }

    @Test
    void withoutSecuritySettingsOnlyAdministratorsHaveAccess() {
        assertThatThrownBy(() -> map(RULES, NONE, "alice", "shop", "Sales Team"))
                .hasMessageContaining("without <security-settings>");
        assertThat(map(RULES, NONE, "alice", "operators").hasFullAccess()).isTrue();
    }

    @Test
    void groupsNeedARuleIfTheOperatorSaysSo() {
        assertThatThrownBy(() -> map(Map.of("groups-as-roles", "false"), SHOP, "alice", "shop"))
                .hasMessageContaining("has no role");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "shop", "roles=", "roles=a,,b", "tenant=Acme", "tenant=a tenant=b"})
    void malformedRuleIsNamed(String rule) {
        assertThatThrownBy(() -> LoginSettings.of(RoleMappingTest.class, Map.of("group.sales", rule)))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll("group.sales", "allowed: roles=");
    }

    @Test
    void builtInCredentialCannotHaveAnExternalId() {
        assertThatThrownBy(() -> new Credential("external:alice", "key", null, Set.of("shop")))
                .hasMessageContaining("is not allowed");
        assertThat(ExternalAccount.parse("external-app")).isEmpty();
    }
}
