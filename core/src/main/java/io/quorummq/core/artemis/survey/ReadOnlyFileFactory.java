/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.survey;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import org.apache.activemq.artemis.core.io.SequentialFile;
import org.apache.activemq.artemis.core.io.SequentialFileFactory;
import org.apache.activemq.artemis.core.io.nio.NIOSequentialFile;
import org.apache.activemq.artemis.core.io.nio.NIOSequentialFileFactory;

/**
 * A file factory that opens the files of one directory read-only, for use with Artemis' readers. Artemis' own factory
 * opens files for writing even when it only reads them.
 */
final class ReadOnlyFileFactory extends NIOSequentialFileFactory {
    private final Path directory;

    ReadOnlyFileFactory(Path directory) {
        super(directory.toFile(), 1);
        this.directory = directory;
    }

    @Override
    public SequentialFile createSequentialFile(String name) {
        return new ReadOnlyFile(this, directory, name);
    }

    private static final class ReadOnlyFile extends NIOSequentialFile {
        ReadOnlyFile(SequentialFileFactory factory, Path directory, String name) {
            super(factory, directory.toFile(), name, 1);
        }

        @Override
        public void open(int maxIo, boolean useExecutor) throws IOException {
            rfile = new RandomAccessFile(getJavaFile(), "r");
            channel = rfile.getChannel();
            fileSize = channel.size();
        }
    }
}
