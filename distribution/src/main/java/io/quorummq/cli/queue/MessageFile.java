/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.queue;

import io.quorummq.cli.option.StdinBodyReader;
import io.quorummq.cmqclient.CmqClient;
import io.quorummq.core.file.TextFile;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.commons.io.input.ReaderInputStream;

/** Transfers messages between a queue and a file of JSON Lines, which may be standard input or output. */
record MessageFile(CmqClient client, Path file) {
    /** In Base64, this fits into a request of the default maximum size. */
    private static final int REQUEST_BYTES = 780_000;

    private static final int REQUEST_LINES = 2000;

    private boolean isStandard() {
        return file.toString().equals(StdinBodyReader.NAME);
    }

    /** Returns a summary. */
    String export(SearchRunner search, Map<String, String> selection) throws IOException {
        if (isStandard()) {
            return export(search, selection, new FileOutputStream(FileDescriptor.out));
        }
        return CompleteFile.write(file, partial -> {
            try (var out = Files.newOutputStream(partial)) {
                return export(search, selection, out);
            }
        });
    }

    private static String export(SearchRunner search, Map<String, String> selection, OutputStream out)
            throws IOException {
        var exported = new AtomicLong();
        var last = search.run("ExportMessages", selection, page -> {
            out.write(page.text("lines").getBytes(StandardCharsets.UTF_8));
            exported.addAndGet(page.number("matches"));
            return true;
        });
        var isOfVisible = !selection.containsKey("state") && !selection.containsKey("msgId.1");
        return exported + " of " + last.number("total") + " messages exported"
                + (isOfVisible && exported.get() < last.number("total")
                        ? "; only visible ones are selected without --state"
                        : "");
    }

    /** Returns a summary. */
    String importInto(Map<String, String> target, Consumer<String> progress) throws IOException {
        var parameters = new HashMap<>(target);
        var imported = 0L;
        var skipped = 0L;
        var line = 1L;
        var text = TextFile.open(isStandard() ? System.in : Files.newInputStream(file));
        try (var in = new PushbackInputStream(
                ReaderInputStream.builder()
                        .setReader(text)
                        .setCharset(StandardCharsets.UTF_8)
                        .get(),
                REQUEST_BYTES)) {
            for (var hasMore = true; hasMore; ) {
                var bytes = in.readNBytes(REQUEST_BYTES);
                var end = 0;
                var lines = 0;
                for (var i = 0; i < bytes.length && lines < REQUEST_LINES; i++) {
                    if (bytes[i] == '\n') {
                        end = i + 1;
                        lines++;
                    }
                }
                hasMore = bytes.length == REQUEST_BYTES || lines == REQUEST_LINES;
                if (hasMore && lines == 0) {
                    throw new IOException("line " + line + " is too long; allowed: up to " + REQUEST_BYTES + " bytes");
                }
                end = hasMore ? end : bytes.length;
                in.unread(bytes, end, bytes.length - end);
                parameters.put(
                        "lines", Base64.getUrlEncoder().withoutPadding().encodeToString(Arrays.copyOf(bytes, end)));
                parameters.put("more", hasMore ? "1" : "0");
                var reply = client.callAndWait("ImportMessages", parameters);
                parameters.put("cursor", reply.text("nextCursor"));
                imported += reply.number("imported");
                skipped += reply.number("skippedLines");
                line += lines;
                progress.accept(imported + " imported so far");
            }
        }
        return imported + " imported"
                + (skipped > 0
                        ? "; " + skipped + " lines were imported before (to import them again, use a new --import-id)"
                        : "");
    }
}
