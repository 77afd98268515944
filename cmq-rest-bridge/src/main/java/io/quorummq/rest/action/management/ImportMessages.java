/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.CmqError;
import io.quorummq.core.file.TextFile;
import io.quorummq.core.management.MessageImport;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.tenant.TrafficClass;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The management API action that stores the messages in the next lines of a file. The lines are in Base64, which a form does not enlarge. */
public final class ImportMessages implements Action {
    private static final int LINES_MAX = 10_000;

    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var request = new MessageImport(
                params.text("importId").orElse(""),
                params.text("cursor").orElse(""),
                lines(params.text("lines").orElse("")),
                params.flag("more").orElse(0) == 1,
                queues.limits().delay(),
                line -> new MessageLines(queues.tenant()).read(line, queues.limits()));
        return queues.management()
                .importLines(params.required("queueName"), request)
                .thenApply(progress -> new ResponseBuilder()
                        .put("imported", progress.imported())
                        .put("skippedLines", progress.skippedLines())
                        .put("nextCursor", progress.cursor())
                        .reply());
    }

    private static List<String> lines(String encoded) {
        try (var text =
                TextFile.open(new ByteArrayInputStream(Base64.getUrlDecoder().decode(encoded)))) {
            var lines = text.readAllLines();
            if (lines.size() > LINES_MAX) {
                throw CmqError.OUT_OF_RANGE.because("lines", lines.size(), "up to " + LINES_MAX + " in a request");
            }
            return lines.stream().map(String::strip).toList();
        } catch (IOException | IllegalArgumentException e) {
            throw CmqError.WRONG_TYPE.because("lines", encoded, "URL-safe Base64");
        }
    }

    @Override
    public Route route(RequestParams params) {
        return Route.toAnyQueue(params);
    }

    @Override
    public TrafficClass traffic() {
        return TrafficClass.SEND;
    }
}
