/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.credential;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ImplicitAccessTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true  | true  | first k; app k                                     | @admin; @full-access
            true  | false | first k; app k                                     | @full-access; @full-access
            true  | true  | app k; ops k roles=@admin                          | @full-access; @admin
            true  | true  | a k roles=@admin tenant=t; b k tenant=t; c k; d k  | @admin; @full-access; @admin; @full-access
            true  | true  | a k roles=shop; b k roles=; c k                    | shop; ; @admin
            false | true  | a k roles=shop; b k roles=; c k                    | @full-access,shop; @full-access; @admin
            false | false | a k enforced-roles=@send:x,shop; b k roles=@viewer | @send:x,shop; @viewer
            """)
    void eachCredentialGetsTheRolesForTheAccessThatItHad(
            boolean areRolesEnforced, boolean hasSubstitute, String lines, String roles) {
        var stored = storeOf(lines.replace("; ", "\n").replace("@", "quorummq-"));

        var named = storeOf(new ImplicitAccess(areRolesEnforced, hasSubstitute).translate(stored));

        assertThat(named.text().lines()).allMatch(line -> line.contains("roles="));
        assertThat(named.list().stream()
                        .map(user -> String.join(",", user.roles()))
                        .collect(Collectors.joining("; ")))
                .isEqualTo(roles.replace("@", "quorummq-"));
    }

    @Test
    void fullAccessIsStoredAsEarlierReleasesReadItUntilTheTextIsMarked() {
        var text = "a k roles=quorummq-full-access tenant=t\nb roles=quorummq-full-access roles=shop\n";

        assertThat(ImplicitAccess.storedForm(text))
                .isEqualTo("a k tenant=t\nb roles=quorummq-full-access roles=shop\n");
        assertThat(ImplicitAccess.storedForm(ImplicitAccess.markNamed(text))).startsWith(text);
    }

    private static ClusterCredentialStore storeOf(String text) {
        return new ClusterCredentialStore("test", text);
    }
}
