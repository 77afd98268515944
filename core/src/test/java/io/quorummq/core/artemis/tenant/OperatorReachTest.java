/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.tenant;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.tenant.NameRange;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.activemq.artemis.core.config.impl.ConfigurationImpl;
import org.junit.jupiter.api.Test;

/** Tests which splits would take a tenant away from a login. The default tenant lives on shard 0. */
final class OperatorReachTest {
    private static final TenantName ACME = new TenantName("acme");
    private static final TenantName GLOBEX = new TenantName("globex");
    private static final NameRange ORDERS = NameRange.ofPrefix("orders");
    private static final Credential OPERATOR = new Credential("operator", "key");
    private static final Credential APP = new Credential("app", "key");

    @Test
    void everyTenantOfTheDefaultTenantsHomeIsWithinReachOfExternalOperators() {
        var reach = reach(0, List.of(ACME));

        assertThat(reach.isReducedBy(ACME, null)).isTrue();
        assertThat(reach.isReducedBy(TenantName.DEFAULT, null)).isTrue();
        assertThat(reach.isReducedBy(ACME, ORDERS)).isFalse();
    }

    @Test
    void tenantOfAnotherShardStaysOnlyIfAnOperatorLogsInThere() {
        var tenants = List.of(ACME, GLOBEX);
        var served = reach(1, tenants, near(OPERATOR, "globex.jobs"));

        assertThat(reach(1, tenants, OPERATOR).isReducedBy(ACME, null)).isFalse();
        assertThat(served.isReducedBy(ACME, null)).isTrue();
        assertThat(served.isReducedBy(GLOBEX, null)).isTrue();
    }

    @Test
    void rangeTakesNoLoginAwayFromAnotherTenant() {
        assertThat(movesAway(near(OPERATOR, "orders"), TenantName.DEFAULT)).isTrue();
        assertThat(movesAway(near(OPERATOR, "acme.orders"), ACME)).isTrue();
        assertThat(movesAway(near(APP, "acme.orders"), ACME)).isTrue();

        assertThat(movesAway(near(APP, "orders"), TenantName.DEFAULT)).isFalse();
        assertThat(movesAway(near(OPERATOR, "jobs"), TenantName.DEFAULT)).isFalse();
        assertThat(movesAway(near(OPERATOR, "orders"), ACME)).isFalse();
    }

    @Test
    void operatorMovesWithARangeOfTheOnlyTenant() {
        assertThat(reach(0, List.of(), near(OPERATOR, "orders")).isReducedBy(TenantName.DEFAULT, ORDERS))
                .isFalse();
    }

    private static boolean movesAway(Credential login, TenantName tenant) {
        return reach(0, List.of(ACME), login).isReducedBy(tenant, ORDERS);
    }

    private static Credential near(Credential login, String name) {
        return login.withNear(name, tenant -> true);
    }

    private static OperatorReach reach(int shard, List<TenantName> tenants, Credential... logins) {
        var configuration = new ConfigurationImpl();
        var owners = new TenantResolver(shard, configuration);
        tenants.forEach(tenant -> owners.add(new Tenant(tenant, Map.of(), 1, shard)));
        return new OperatorReach(
                new ShardBoundary(owners, configuration),
                new DefaultTenantLogins(List.of(logins)),
                OPERATOR.secretId()::equals);
    }

    private record DefaultTenantLogins(List<Credential> logins) implements Credentials {
        @Override
        public Optional<Credential> find(String secretId) {
            return Optional.empty();
        }

        @Override
        public List<Credential> allOf(TenantName tenant) {
            return logins;
        }
    }
}
