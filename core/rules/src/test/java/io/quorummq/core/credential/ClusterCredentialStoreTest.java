/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.credential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.core.tenant.TenantName;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ClusterCredentialStoreTest {
    private static final Credential ANNE = new Credential("AKIDanne", "keyOfAnne").withFullAccess();

    private final ClusterCredentialStore book =
            new ClusterCredentialStore("the cluster's credentials", "# people\nAKIDbob keyOfBob\n");

    @Test
    void replacedTextAppliesImmediatelyAndKeepsComments() {
        book.replaceBy(book.with(ANNE));

        assertThat(book.find("AKIDanne")).contains(ANNE);
        assertThat(book.text())
                .isEqualTo("# people\nAKIDbob keyOfBob\nAKIDanne keyOfAnne roles=quorummq-full-access\n");
    }

    @Test
    void removedOrRekeyedCredentialIsReportedOnce() {
        var gone = new ArrayList<String>();
        book.onRemoved(gone::add);
        book.replaceBy(book.with(ANNE));

        book.replaceBy("AKIDanne otherKey\n");
        book.notifyRemoved();
        book.notifyRemoved();

        assertThat(gone).containsExactly("AKIDbob", "AKIDanne");
    }

    @Test
    void onlyCredentialsThatLoseRoleOrKeyAreReported() {
        var told = new ArrayList<String>();
        book.onRemoved(told::add);
        book.replaceBy("""
                AKIDa a roles=reader
                AKIDb b
                AKIDc c roles=reader,writer
                AKIDd d older-key=d0
                """);
        book.notifyRemoved();
        told.clear();

        book.replaceBy("""
                AKIDa a1 roles=reader,writer older-key=a
                AKIDb b roles=quorummq-admin
                AKIDc c roles=writer
                AKIDd d
                """);
        book.notifyRemoved();
        assertThat(told).containsExactly("AKIDc", "AKIDd");

        told.clear();
        book.replaceBy(book.changed("AKIDb", before -> before.withRoles(List.of("reader"))));
        book.notifyRemoved();
        assertThat(told).containsExactly("AKIDb");
    }

    @Test
    void targetIsStoredWithItsTenantAndAChangeOfItIsReported() {
        var acme = new TenantName("acme");
        var told = new ArrayList<String>();
        book.onRemoved(told::add);

        book.replaceBy(book.changed("AKIDbob", bob -> bob.withNear("acme.orders", acme::equals)));
        book.replaceBy(book.with(ANNE.withNear("acme.orders")));
        book.replaceBy(book.with(new Credential("app", "key")
                .withFullAccess()
                .withNear("acme.orders")
                .withTenant("acme")));
        book.notifyRemoved();

        assertThat(book.text()).isEqualTo("""
                # people
                AKIDbob keyOfBob roles=quorummq-full-access near=acme.orders near-tenant=acme
                AKIDanne keyOfAnne roles=quorummq-full-access near=acme.orders
                app key roles=quorummq-full-access tenant=acme near=orders
                """);
        assertThat(book.list())
                .extracting(Credential::target)
                .containsExactly(
                        new LoginTarget(acme, "orders"),
                        new LoginTarget(TenantName.DEFAULT, "acme.orders"),
                        new LoginTarget(acme, "orders"));
        assertThat(told).containsExactly("AKIDbob");
        assertThat(book.changed("AKIDbob", bob -> bob.withNear("")))
                .contains("AKIDbob keyOfBob roles=quorummq-full-access\n");
        assertThatThrownBy(() -> ANNE.withNear("two words")).hasMessageContaining("without spaces");
    }

    @Test
    void malformedTextIsRejectedAndOldTextIsKept() {
        assertThatThrownBy(() -> book.replaceBy("AKIDanne\n"))
                .isInstanceOf(CredentialException.class)
                .hasMessageContaining("line 1");

        assertThat(book.find("AKIDbob")).isPresent();
    }

    @Test
    void rejectsAddingExistingIdAndRemovingUnknownId() {
        assertThatThrownBy(() -> book.with(new Credential("AKIDbob", "another")))
                .isInstanceOf(CredentialException.class)
                .hasMessageContaining("AKIDbob");
        assertThatThrownBy(() -> book.without("AKIDnobody"))
                .isInstanceOf(CredentialException.class)
                .hasMessageContaining("unknown");
    }
}
