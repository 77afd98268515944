/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.queue;

import io.quorummq.cli.output.Terminal;
import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.ResponseRow;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** Repeats the requests of a search or an export, each from the cursor of the previous one, and shows how far it has come. */
record SearchRunner(CmqClient client, Terminal terminal, PrintWriter err) {
    private static final int REQUESTS_PER_LOGGED_LINE = 25;

    /** Takes a response, and returns whether the search is to continue. */
    interface Reader {
        boolean read(ResponseRow page) throws IOException;
    }

    /** Returns the last response. The reader may change the parameters. */
    ResponseRow run(String action, Map<String, String> parameters, Reader reader) throws IOException {
        for (var request = 1; ; request++) {
            var page = client.callAndWait(action, parameters);
            err.print(terminal.showsErrors() ? Terminal.CLEAR_LINE : "");
            err.flush();
            if (!reader.read(page) || page.text("nextCursor").isEmpty()) {
                return page;
            }
            parameters.put("cursor", page.text("nextCursor"));
            if (terminal.showsErrors()) {
                err.print(coverage(page) + "; Ctrl-C cancels");
            } else if (request % REQUESTS_PER_LOGGED_LINE == 0) {
                err.println(coverage(page));
            }
            err.flush();
        }
    }

    /** Returns how many messages the selection in the parameters has. */
    long count(Map<String, String> parameters) throws IOException {
        var matches = new AtomicLong();
        parameters.put("limit", "0");
        run("BrowseMessages", parameters, page -> matches.addAndGet(page.number("matches")) >= 0);
        return matches.get();
    }

    static String coverage(ResponseRow page) {
        return "examined " + page.number("examined") + " of " + page.number("total") + " messages";
    }
}
