/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cmqclient;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.config.InitialCredentialProvider;
import io.quorummq.config.InstallationDirectory;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.InstanceDirectoryInitializer;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.CredentialFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LoginOptionsTest {
    @Test
    void newInstanceKeepsItsFirstUserWhereasAnEarlierOnePrefersOneThatCanSign(@TempDir Path directory)
            throws Exception {
        var home = InstanceDirectory.at(directory);
        Files.createDirectories(home.etc());
        var first = new InitialCredentialProvider(
                Map.of("QUORUMMQ_SECRET_ID", "admin", "QUORUMMQ_SECRET_KEY", "keyOfTheTestUser"), new SecureRandom());
        new InstanceDirectoryInitializer(new InstallationDirectory(directory), first).addFirstCredential(home);
        CredentialFile.open(home.credentials()).add(new Credential("AKIDshop", "other"));
        var options = new LoginOptions(Map.of(), directory, directory);

        assertThat(options.login()).isEqualTo(new ClientLogin("admin", "keyOfTheTestUser", true));
        assertThat(options.required().secretId()).as("for signed requests").isEqualTo("AKIDshop");
        Files.delete(home.commandUser());
        assertThat(options.login().user()).isEqualTo("AKIDshop");
    }

    @Test
    void endpointOfTheMountedInstanceAppliesToNoOther(@TempDir Path directory) {
        var environment = Map.of("QUORUMMQ_HOME", "mounted", "QUORUMMQ_HOME_ENDPOINT", "http://n1:8080");

        assertThat(new LoginOptions(environment, directory).endpointOfMountedHome())
                .contains("http://n1:8080");
        assertThat(new LoginOptions(environment, directory, directory).endpointOfMountedHome())
                .isEmpty();
        assertThat(new LoginOptions(Map.of("QUORUMMQ_HOME_ENDPOINT", "http://n1:8080"), directory)
                        .endpointOfMountedHome())
                .isEmpty();
        assertThat(new LoginOptions(environment, directory).howToStart())
                .contains("QUORUMMQ_HOME_ENDPOINT", "--endpoint");
    }

    @Test
    void externalUserMayHaveAnyPassword() {
        var environment = Map.of("QUORUMMQ_SECRET_ID", "Zoë Adams", "QUORUMMQ_SECRET_KEY", "two wörds");

        assertThat(new LoginOptions(environment, Path.of("")).login())
                .isEqualTo(new ClientLogin("Zoë Adams", "two wörds"));
    }
}
