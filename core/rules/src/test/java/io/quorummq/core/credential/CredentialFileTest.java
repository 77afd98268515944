/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.credential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CredentialFileTest {
    private static final Credential FIRST = new Credential("AKIDfirst", "first-key").withFullAccess();
    private static final Credential SECOND = new Credential("orders", "second-key").withFullAccess();

    @TempDir
    Path directory;

    @Test
    void newFileContainsCredentialAndIsOwnerOnly() throws IOException {
        var credentials = create();

        assertThat(credentials.list()).containsExactly(FIRST);
        assertThat(permissions(file())).isEqualTo("rw-------");
        assertThat(Files.readString(file()))
                .startsWith("# ")
                .endsWith("AKIDfirst first-key roles=quorummq-full-access\n");
    }

    @Test
    void existingFileIsNotOverwritten() {
        create();

        assertThatThrownBy(this::create)
                .isInstanceOf(CredentialException.class)
                .hasMessageContaining(file().toString())
                .hasMessageContaining("already exists");
    }

    @Test
    void addedCredentialIsFoundImmediatelyAndAfterReopening() throws IOException {
        var credentials = create();

        credentials.add(SECOND);

        assertThat(credentials.list()).containsExactly(FIRST, SECOND);
        assertThat(open().list()).containsExactly(FIRST, SECOND);
        assertThat(permissions(file())).isEqualTo("rw-------");
        try (var files = Files.list(directory)) {
            assertThat(files.map(path -> path.getFileName().toString()))
                    .containsExactlyInAnyOrder("credentials", "credentials.lock");
        }
    }

    @Test
    void removingKeepsCommentsAndTheOtherLines() throws IOException {
        Files.writeString(file(), "# mine\n\nAKIDfirst first-key\n  # the shop\norders \t second-key\n");
        var credentials = open();

        credentials.remove("AKIDfirst");

        assertThat(credentials.list()).extracting(Credential::secretId).containsExactly("orders");
        assertThat(Files.readString(file())).isEqualTo("# mine\n\n  # the shop\norders \t second-key\n");
    }

    @Test
    void duplicateAndUnknownIdsAreRejectedWithoutChanges() throws IOException {
        var credentials = create();
        var before = Files.readString(file());

        assertThatThrownBy(() -> credentials.add(new Credential("AKIDfirst", "other")))
                .isInstanceOf(CredentialException.class)
                .hasMessageContaining("AKIDfirst already exists");
        assertThatThrownBy(() -> credentials.remove("AKIDother"))
                .isInstanceOf(CredentialException.class)
                .hasMessageContaining("AKIDother is unknown");
        assertThat(Files.readString(file())).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            AKIDone                          | line 2: a credential needs two words
            AKIDone key more                 | line 2: the two words secretId and secretKey may be followed only by roles=
            AKIDone key roles=a roles=b      | line 2: the two words secretId and secretKey may be followed only by
            AKIDone key older-key=kéy        | line 2: the secretKey of AKIDone is not allowed
            AKID#one key                     | line 2: secretId "AKID#one" is not allowed
            AKIDone kéy                      | line 2: the secretKey of AKIDone is not allowed
            AKIDzero key                     | line 2: secretId AKIDzero appears twice
            """)
    void malformedLineFailsOpenAndIsNamedInError(String line, String refusal) throws IOException {
        Files.writeString(file(), "AKIDzero key\n" + line + "\n");

        assertThatThrownBy(this::open)
                .isInstanceOf(CredentialException.class)
                .hasMessageContaining(file().toString())
                .hasMessageContaining(refusal);
    }

    @Test
    void missingOrUndecodableFileIsRejected() throws IOException {
        assertThatThrownBy(this::open).isInstanceOf(CredentialException.class).hasMessageContaining("does not exist");

        Files.write(file(), new byte[] {(byte) 0xff, 0, (byte) 0xfe});
        assertThatThrownBy(this::open).isInstanceOf(CredentialException.class).hasMessageContaining("UTF-8");
    }

    @Test
    void malformedFileIsNotOverwritten() throws IOException {
        var credentials = create();
        Files.writeString(file(), "broken\n");

        assertThatThrownBy(() -> credentials.add(SECOND))
                .isInstanceOf(CredentialException.class)
                .hasMessageContaining("line 1");
        assertThat(Files.readString(file())).isEqualTo("broken\n");
    }

    @Test
    void secondWriterIsRejected() throws IOException {
        var credentials = create();
        var lockFile = directory.resolve("credentials.lock");
        try (var channel = FileChannel.open(lockFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                var lock = channel.lock()) {
            assertThat(lock.isValid()).isTrue();
            assertThatThrownBy(() -> credentials.add(SECOND))
                    .isInstanceOf(CredentialException.class)
                    .hasMessageContaining("try again");
        }
        credentials.add(SECOND);
        assertThat(credentials.list()).containsExactly(FIRST, SECOND);
    }

    @Test
    void concurrentChangesAreNotLost() {
        var credentials = create();
        var threads = Executors.newFixedThreadPool(4);
        try {
            CompletableFuture.allOf(IntStream.range(0, 20)
                            .mapToObj(i -> CompletableFuture.runAsync(
                                    () -> credentials.add(new Credential("user" + i, "key")), threads))
                            .toArray(CompletableFuture[]::new))
                    .join();
        } finally {
            threads.shutdownNow();
        }
        assertThat(open().list()).hasSize(21);
    }

    private CredentialFile create() {
        return CredentialFile.create(file(), FIRST);
    }

    private CredentialFile open() {
        return CredentialFile.open(file());
    }

    private Path file() {
        return directory.resolve("credentials");
    }

    private static String permissions(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }
}
