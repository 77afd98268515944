/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.credential;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AdministratorsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            first k; app k                                              | first
            first new older-key=k; app k                                | first
            app k; ops k roles=quorummq-admin                           | ops
            a k roles=quorummq-admin tenant=acme; b k roles=x; c k; d k | c
            """)
    void upgradedClusterKeepsOneAdministrator(String lines, String administrator) {
        var store = new ClusterCredentialStore("test", lines.replace("; ", "\n"));

        assertThat(store.list())
                .filteredOn(Administrators.ofUpgraded(store.list())::include)
                .extracting(Credential::secretId)
                .containsExactly(administrator);
    }
}
