/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.credential;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ExternalAccountTest {
    @Test
    void foldingIgnoresCaseAccentsAndSpaces() {
        assertThat(ExternalAccount.fold(" Jürgen\u0301 ß")).isEqualTo("JURGENSS");
    }

    /** Normalizing a run of combining marks takes quadratic time. */
    @Test
    void foldingReadsOnlyTheStartOfALongRunOfCombiningMarks() {
        assertThat(ExternalAccount.fold("a" + "\u0301\u0323".repeat(10_000) + "z"))
                .isEqualTo("A");
    }
}
