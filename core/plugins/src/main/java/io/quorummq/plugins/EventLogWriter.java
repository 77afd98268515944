/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.plugins;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.quorummq.plugin.BrokerEvent;
import io.quorummq.plugin.BrokerEventListener;
import io.quorummq.plugin.PluginContext;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/** Appends each event as a line of JSON to a file for its shard. A full file is renamed, which replaces the previous one. */
public final class EventLogWriter implements BrokerEventListener {
    private static final String DIRECTORY = "directory";
    private static final String FILE_MEGABYTES = "file-megabytes";

    private Path file = Path.of("");
    private int shard;
    private long bytesMax;
    private long bytes;
    private OutputStream out = OutputStream.nullOutputStream();

    /** Creates a writer that is not configured yet. */
    public EventLogWriter() {}

    @Override
    public void configure(PluginContext context) {
        var settings = context.settings();
        for (var key : settings.keySet()) {
            if (!key.equals(DIRECTORY) && !key.equals(FILE_MEGABYTES)) {
                throw new IllegalArgumentException(
                        "unknown property " + key + "; allowed: " + DIRECTORY + ", " + FILE_MEGABYTES);
            }
        }
        var megabytes = settings.getOrDefault(FILE_MEGABYTES, "100");
        if (!megabytes.matches("[1-9][0-9]{0,4}")) {
            throw new IllegalArgumentException(FILE_MEGABYTES + " is " + megabytes + "; allowed: 1 to 99999");
        }
        bytesMax = Long.parseLong(megabytes) << 20;
        shard = context.shard();
        file = context.home().resolve(settings.getOrDefault(DIRECTORY, "log")).resolve("events-" + shard + ".jsonl");
    }

    @Override
    public void open() throws IOException {
        Files.createDirectories(file.getParent());
        out = Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        bytes = Files.size(file);
    }

    @Override
    public void onEvent(BrokerEvent event) throws IOException {
        var json = JsonNodeFactory.instance
                .objectNode()
                .put("time", event.time().toString())
                .put("type", event.type().name())
                .put("shard", shard)
                .put("tenant", event.tenant())
                .put("destination", event.destination())
                .put("queue", event.queue());
        if (!event.messageId().isEmpty()) {
            json.put("messageId", event.messageId()).put("producerMessageId", event.producerMessageId());
        }
        var line = (json + "\n").getBytes(UTF_8);
        if (bytes + line.length > bytesMax) {
            rotate();
        }
        out.write(line);
        bytes += line.length;
    }

    private void rotate() throws IOException {
        close();
        if (Files.exists(file)) {
            Files.move(file, file.resolveSibling(file.getFileName() + ".1"), StandardCopyOption.REPLACE_EXISTING);
        }
        open();
    }

    @Override
    public void close() throws IOException {
        out.close();
    }
}
