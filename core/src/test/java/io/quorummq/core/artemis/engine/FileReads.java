/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;

/** Counts the reads of files in this process, with the JDK's flight recorder. */
public final class FileReads {
    private static final String FILE_READ = "jdk.FileRead";

    private FileReads() {}

    /**
     * Returns how often files with this name suffix were read while the action ran. Only files below the directory
     * count, because other tests run concurrently in this process.
     */
    public static long count(Path directory, String suffix, Action action) throws Exception {
        var events = Files.createTempFile("file-reads", ".jfr");
        try (var recording = new Recording()) {
            recording.enable(FILE_READ).withThreshold(Duration.ZERO).withoutStackTrace();
            recording.start();
            action.run();
            recording.stop();
            recording.dump(events);
            // The recording also contains the events that are enabled by default, such as JUnit's.
            return RecordingFile.readAllEvents(events).stream()
                    .filter(event -> event.getEventType().getName().equals(FILE_READ))
                    .map(event -> String.valueOf(event.getString("path")))
                    .filter(path -> path.endsWith(suffix) && Path.of(path).startsWith(directory))
                    .count();
        } finally {
            Files.delete(events);
        }
    }

    /** The work whose reads are measured. */
    public interface Action {
        void run() throws Exception;
    }
}
