/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import java.nio.file.Files;
import java.time.Duration;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;

/** Counts the reads of files in this process, with the JDK's flight recorder. */
final class FileReads {
    private FileReads() {}

    /** Returns how often files with this name suffix were read while the action ran. */
    static long count(String suffix, Action action) throws Exception {
        var events = Files.createTempFile("file-reads", ".jfr");
        try (var recording = new Recording()) {
            recording.enable("jdk.FileRead").withThreshold(Duration.ZERO).withoutStackTrace();
            recording.start();
            action.run();
            recording.stop();
            recording.dump(events);
            return RecordingFile.readAllEvents(events).stream()
                    .filter(event -> String.valueOf(event.getString("path")).endsWith(suffix))
                    .count();
        } finally {
            Files.delete(events);
        }
    }

    interface Action {
        void run() throws Exception;
    }
}
