/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.control.metadata.ArtemisUsers;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.HashedKey;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import org.apache.activemq.artemis.utils.PasswordMaskingUtil;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ArtemisUsersTest {
    private static final String ROLES = """
            # role = users
            amq = admin
            consumers = orders, reports
            producers=orders
            """;

    private InstanceDirectory home = InstanceDirectory.at(Path.of(""));

    @BeforeEach
    void makeHome(@TempDir Path directory) throws IOException {
        home = InstanceDirectory.at(directory);
        Files.createDirectories(home.etc());
    }

    @Test
    void returnsNoUsersWithoutFiles() {
        assertThat(read()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            false | ''                                                                         | false
            true  | ''                                                                         | true
            false | '# taken over from artemis-users.properties'                               | true
            false | '# taken over from artemis-users.properties; files: etc/artemis-users.properties' | true
            true  | '# taken over from artemis-users.properties; files: etc/earlier.properties'       | false
            """)
    void withExternalLoginsOnlyTheUsersOfAMigrationAreImported(boolean isMigrated, String record, boolean isImported)
            throws IOException {
        write("users", "admin = admin", UTF_8);
        Files.writeString(home.etc().resolve("login.config"), """
                activemq { org.apache.activemq.artemis.spi.core.security.jaas.PropertiesLoginModule required
                    org.apache.activemq.jaas.properties.user="artemis-users.properties"; };
                """);
        Files.writeString(home.cluster(), "");
        Files.writeString(home.credentials(), record);
        if (isMigrated) {
            Files.createFile(home.etc().resolve(UserImport.MARKER));
        }

        assertThat(new UserMigration(home, new SecureRandom(), true).users().credentials())
                .hasSize(isImported ? 1 : 0);
        assertThat(read()).hasSize(1);
    }

    @Test
    void filesThatAreNotImportedAreStillReviewed() throws IOException {
        write("users", "admin = C:\\users", UTF_8);
        write("roles", "shop = anna\nshop = bob", UTF_8);
        Files.writeString(home.etc().resolve("login.config"), """
                activemq { org.apache.activemq.artemis.spi.core.security.jaas.PropertiesLoginModule required
                    org.apache.activemq.jaas.properties.user="artemis-users.properties"
                    org.apache.activemq.jaas.properties.role="artemis-roles.properties"; };
                """);
        Files.writeString(home.cluster(), "");
        Files.writeString(home.credentials(), "");

        assertThat(new UserMigration(home, new SecureRandom(), true)
                        .findings(true, true)
                        .toString())
                .contains("fault: ", "artemis-users.properties line 1: Malformed", "line 2 defines shop again");
    }

    @Test
    void namesUserFilesInOneWordAndRelativeToTheInstanceDirectory() {
        assertThat(new UserMigration(home, new SecureRandom(), false).users().files())
                .containsExactly("etc/artemis-users.properties");
        assertThat(ArtemisUsers.nameOf(Path.of("/srv/all users"), home.directory()))
                .isEqualTo("/srv/all+users");
    }

    @ParameterizedTest
    @CsvSource({
        "UTF-8, '', '\n'",
        "UTF-8, '', '\r\n'",
        "UTF-8, \uFEFF, '\n'",
        "UTF-16LE, \uFEFF, '\r\n'",
        "UTF-16BE, \uFEFF, '\n'"
    })
    void readsPasswordsAndRolesInAnyEncodingAndLineEnding(String encoding, String mark, String lineEnd)
            throws IOException {
        write("roles", mark + ROLES.replace("\n", lineEnd), Charset.forName(encoding));
        write(
                "users",
                mark
                        + "# name = password\nadmin = admin\n\norders: x\\u0041=\\\n  y\nreports R\n"
                                .replace("\n", lineEnd),
                Charset.forName(encoding));

        assertThat(read())
                .containsExactly(
                        new Credential("admin", "admin").withRoles(List.of("amq")),
                        new Credential("orders", "xA=y").withRoles(List.of("consumers", "producers")),
                        new Credential("reports", "R").withRoles(List.of("consumers")));
    }

    @Test
    void ignoresInvisibleSpacesAroundAPassword() throws IOException {
        write("users", "# f\u00fcr alle\nadmin =\u00a0admin\u00a0", UTF_8);

        assertThat(read()).extracting(Credential::secretKey).containsExactly("admin");
    }

    @ParameterizedTest
    @CsvSource({"ISO-8859-1, 2", "GBK, 2", "UTF-16LE, 1"})
    void fileInAnUnknownEncodingYieldsNoPassword(String encoding, int line) throws IOException {
        write("users", "admin = admin\norders = gr\u00fcn", Charset.forName(encoding));

        assertThatThrownBy(this::read)
                .hasMessageContainingAll("users.properties", "line " + line + " is not valid UTF-8");
    }

    @Test
    void preservesArtemisPasswordHashes() throws Exception {
        var hash = PasswordMaskingUtil.getHashProcessor().hash("secret");
        write("users", "admin = " + hash, UTF_8);

        var key = read().get(0).secretKey();

        assertThat(key).isEqualTo(hash);
        assertThat(HashedKey.of(key)).hasValueSatisfying(hashed -> {
            assertThat(hashed.matches("secret")).isTrue();
            assertThat(hashed.matches("Secret")).isFalse();
            assertThat(hashed.matches("")).isFalse();
        });
    }

    @Test
    void hashesPasswordLikeArtemisWhenItCannotBeStoredInPlaintext() throws Exception {
        write("users", "admin = two w\u00f6rds", UTF_8);

        var key = read().get(0).secretKey();

        assertThat(PasswordMaskingUtil.getHashProcessor(key).compare("two w\u00f6rds".toCharArray(), key))
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            users | admin                    | line 2: expected a user name followed by = and a password
            users | admin = ENC(1024:xy:zz)  | line 2: expected a hash of the form ENC(iterations:salt:hash)
            users | a#b = x                  | line 2: secretId "a#b" is not allowed: 1 to 128 letters, digits
            users | admin = \\u00zz          | line 2: Malformed
            roles | one\\ role = admin       | line 2: role "one role" is not allowed: 1 to 128 characters
            """)
    void rejectsMalformedLineAndStatesExpectedFormat(String file, String line, String refusal) throws IOException {
        write(file, "good = admin\n" + line + "\nlast = admin\n", UTF_8);

        assertThatThrownBy(this::read)
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(home.etc().resolve("artemis-" + file + ".properties") + " " + refusal);
    }

    private List<Credential> read() {
        return new UserMigration(home, new SecureRandom(), false).users().credentials();
    }

    private void write(String which, String text, Charset encoding) throws IOException {
        Files.write(home.etc().resolve("artemis-" + which + ".properties"), text.getBytes(encoding));
    }
}
