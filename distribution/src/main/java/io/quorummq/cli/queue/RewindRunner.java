/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.queue;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqReply;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Runs {@code queue rewind}: it rewinds a queue so that consumed messages are delivered again or, in a dry run, prints
 * what the rewind would do.
 */
final class RewindRunner {
    private RewindRunner() {}

    static void print(PrintWriter out, CmqClient client, String queue, Instant since, boolean isDry) {
        var parameters =
                new HashMap<>(Map.of("queueName", queue, "startConsumeTime", Long.toString(since.getEpochSecond())));
        if (!isDry) {
            client.call("RewindQueue", parameters).join();
            return;
        }
        parameters.put("dryRun", "1");
        var preview = client.call("RewindQueue", parameters).join();
        var count = preview.number("msgCount");
        out.println(
                count == 0
                        ? "no messages would be redelivered"
                        : count + " messages would be redelivered, produced from " + time(preview, "firstMsgTime")
                                + " to " + time(preview, "lastMsgTime"));
        if (preview.members().get("consumers") instanceof List<?> consumers) {
            consumers.forEach(consumer -> out.println("received by " + consumer));
        }
    }

    private static Instant time(CmqReply preview, String member) {
        return Instant.ofEpochSecond(preview.number(member));
    }
}
