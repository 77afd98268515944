/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.testing.LongGroup;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the life cycle of the Debian package with the real dpkg. A script substitutes for the running systemd. */
@LongGroup.Packages
final class DebianPackageIT {
    private static final int CHANGED_ADMIN_PORT = 9191;

    private Sandbox machine;

    @Test
    void messagesSurviveUpgradeAndRemovalAndPurgeLeavesNothing(@TempDir Path scratch) throws Exception {
        TestPrerequisites.programs("dpkg", "systemd-analyze");
        try (var booted = Sandbox.boot(scratch)) {
            machine = booted;
            installationStartsTheServiceAsItsUser();
            packageFollowsDebianPolicy();
            journalHoldsNoSecret();
            upgradeKeepsMessagesAndSettings();
            checkSwitchesUserOnlyForTheServiceInstance();
            wrongInstanceChangesNothing();
            serviceBecomesANodeOfACluster();
            removalKeepsMessages();
            purgeLeavesNoFile();
        }
    }

    private void installationStartsTheServiceAsItsUser() throws Exception {
        machine.runWithInput(
                Sandbox.builtPackage(".deb"),
                "cat >quorummq.deb; dpkg -i quorummq.deb | tee /run/installation; test ${PIPESTATUS[0]} = 0");
        machine.awaitReady(9090);

        assertThat(machine.run("systemd-analyze verify /lib/systemd/system/quorummq.service 2>&1"))
                .doesNotContain("quorummq");
        assertThat(machine.run("systemctl is-enabled quorummq")).isEqualTo("enabled");
        assertThat(machine.run("stat -c %U /proc/$(cat /run/service.pid)")).isEqualTo("quorummq");
        assertThat(machine.run("grep -o '/usr/lib/quorummq/.*jsa' /proc/$(cat /run/service.pid)/maps"))
                .contains("classes-");
        machine.run("cd /root; quorummq queue create orders; quorummq send orders 'before the upgrade'");
    }

    private void packageFollowsDebianPolicy() throws Exception {
        assertThat(machine.run("dpkg-deb --field quorummq.deb Maintainer")).matches(".+ <\\S+@\\S+>");
        // Reads the files from the package, because dpkg may be configured not to install documentation.
        machine.run("dpkg-deb --extract quorummq.deb files");
        assertThat(machine.run("cd files/usr/share/doc/quorummq; cat copyright; zcat changelog.gz NEWS.gz"))
                .contains("common-licenses/Apache-2.0", "quorummq (", "# Changelog");
        machine.run("cd files/usr/share/doc/quorummq; ls LICENSE NOTICE SECURITY.md licenses/preact/LICENSE");
        configurationIsInEtc();
    }

    private void configurationIsInEtc() throws Exception {
        assertThat(machine.run("stat -c '%F %U %a' /etc/quorummq")).isEqualTo("directory quorummq 700");
        assertThat(machine.run("readlink /var/lib/quorummq/node/etc*")).isEqualTo("/etc/quorummq");
    }

    private void journalHoldsNoSecret() throws Exception {
        var key = machine.run("awk '/^AKID/ { print $2 }' /etc/quorummq/credential");

        assertThat(machine.run("cat /run/installation /run/journal"))
                .contains("ready in")
                .doesNotContain(key, "Signature=");
        assertThat(machine.attempt("runuser -u nobody cat /etc/quorummq/credential")
                        .err())
                .contains("Permission denied");
    }

    private void upgradeKeepsMessagesAndSettings() throws Exception {
        machine.run("echo QUORUMMQ_ADMIN_PORT=" + CHANGED_ADMIN_PORT + " >>/etc/default/quorummq");

        // Re-creates the layout of earlier packages, which owned a link in /etc.
        machine.run("""
                echo '<!-- edited -->' >>/etc/quorummq/broker.xml
                rm /var/lib/quorummq/node/etc
                mv /etc/quorummq /var/lib/quorummq/node/etc
                ln -s /var/lib/quorummq/node/etc /etc/quorummq
                echo /etc/quorummq >>/var/lib/dpkg/info/quorummq.list
                """);

        machine.run("""
                dpkg-deb --raw-extract quorummq.deb next
                sed -i 's/^Version: .*/&+1/' next/DEBIAN/control
                mv next/usr/lib/quorummq/lib/{distribution-*,distribution-next.jar}
                dpkg-deb -Znone --build next next.deb
                dpkg -i next.deb
                """);

        machine.awaitReady(CHANGED_ADMIN_PORT);
        assertThat(machine.run("quorummq receive orders")).contains("before the upgrade");
        configurationIsInEtc();
        machine.run("grep -q edited /etc/quorummq/broker.xml");
        assertThat(machine.run("cd /usr/lib/quorummq/lib; echo distribution-* classes-[0-9]*.jsa"))
                .matches("distribution-next.jar classes-\\S+");
    }

    private void checkSwitchesUserOnlyForTheServiceInstance() throws Exception {
        machine.run("quorummq create /root/own; quorummq check --port-offset 100 /root/own");

        // Only root can read the file that the link points to.
        machine.run("mv /etc/quorummq/broker.xml /root; ln -s /root/broker.xml /etc/quorummq; chmod 700 /root");
        for (var arguments : List.of("--port-offset 100", "/var/lib/quorummq/node")) {
            var outcome = machine.attempt("quorummq check " + arguments);
            assertThat(outcome.isSuccess()).as(arguments).isFalse();
            assertThat(outcome.out() + outcome.err()).contains("/var/lib/quorummq/node", "broker.xml");
        }
        machine.run("mv /root/broker.xml /etc/quorummq");
    }

    private void wrongInstanceChangesNothing() throws Exception {
        machine.run(
                "quorummq create cluster --nodes 2 --tls; cp -a cluster/n1 broken; echo '<' >broken/etc/broker.xml");

        assertThat(machine.attempt("quorummq-use-instance cluster").err()).contains("not an instance");
        assertThat(machine.attempt("quorummq-use-instance /var/lib/quorummq/node")
                        .err())
                .contains("started before");
        assertThat(machine.attempt("quorummq-use-instance broken").err()).contains("nothing was changed");
        assertThat(machine.run("systemctl is-active quorummq; ls /var/lib/quorummq"))
                .isEqualTo("node");
    }

    private void serviceBecomesANodeOfACluster() throws Exception {
        machine.run("quorummq-use-instance cluster/n1; cluster/n2/bin/quorummq run >>/run/journal 2>&1 &");

        machine.awaitReady(CHANGED_ADMIN_PORT);
        machine.eventually("quorummq cluster status | grep 'n2 .* ok'", "/run/journal");
        assertThat(machine.run("find /var/lib/quorummq ! -user quorummq")).isEmpty();
        configurationIsInEtc();
        machine.run("cmp /etc/quorummq/broker.xml cluster/n1/etc/broker.xml");
        machine.run("grep -q edited /var/lib/quorummq/replaced-*/etc/broker.xml");
    }

    private void removalKeepsMessages() throws Exception {
        machine.run("dpkg --remove quorummq");

        assertThat(machine.attempt("systemctl is-active quorummq").isSuccess()).isFalse();
        assertThat(machine.run("find /usr/lib /usr/bin /usr/share -maxdepth 3 -name '*quorummq*'"))
                .isEmpty();
        machine.run("test -s /var/lib/quorummq/node/data/member.properties");
        machine.run(
                "cat $(find /var/lib/quorummq/replaced-*/data -type f) | tr -d '\\0' | grep -aq 'before the upgrade'");
    }

    private void purgeLeavesNoFile() throws Exception {
        machine.run("dpkg --purge quorummq");

        assertThat(machine.run("find /etc /var/lib /var/log -maxdepth 4 -name '*quorummq*'"))
                .isEmpty();
    }
}
