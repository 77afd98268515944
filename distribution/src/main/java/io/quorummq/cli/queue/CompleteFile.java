/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.queue;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Creates the file of an export. An interrupted one must not look complete, because the operator may delete the messages next. */
final class CompleteFile {
    private CompleteFile() {}

    interface Writer<T> {
        T writeTo(Path partial) throws IOException;
    }

    static <T> T write(Path file, Writer<T> writer) throws IOException {
        if (Files.exists(file)) {
            throw new FileAlreadyExistsException(file.toString());
        }
        var partial = Files.createTempFile(file.toAbsolutePath().getParent(), "export", ".partial");
        partial.toFile().deleteOnExit();
        try {
            var result = writer.writeTo(partial);
            try (var written = FileChannel.open(partial, StandardOpenOption.WRITE)) {
                written.force(true);
            }
            Files.move(partial, file);
            return result;
        } finally {
            Files.deleteIfExists(partial);
        }
    }
}
