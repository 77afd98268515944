/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.admin;

import io.quorummq.cli.client.CmqCommand;
import io.quorummq.cli.client.CmqCommandSupport;
import io.quorummq.cli.client.ListOptions;
import io.quorummq.cli.output.ListingReport;
import io.quorummq.cli.output.Terminal;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code connections} command, which lists or closes the client connections of a running node. */
@Command(
        name = "connections",
        mixinStandardHelpOptions = true,
        description = "List client connections of JMS, AMQP and other messaging protocols, or close one.")
public final class ConnectionsCommand extends CmqCommand implements Callable<Integer> {

    @Mixin
    private ListOptions list = new ListOptions();

    @Parameters(
            arity = "0..1",
            paramLabel = "WORD",
            description = "Show only connections whose user, protocol, remote address or client ID contains this text")
    private @Nullable String word;

    @Option(
            names = "--close",
            paramLabel = "ID",
            description = "Close the connection with this ID and redeliver its unacknowledged messages")
    private @Nullable String closedId;

    /** Creates the command, which calls the node selected by the given options. */
    public ConnectionsCommand(CmqCommandSupport commands) {
        super(commands);
    }

    @Override
    public Integer call() {
        if (closedId == null) {
            return list.search(commands, spec, ListingReport.CONNECTIONS, word);
        }
        if (word != null) {
            throw usageError("--close takes one ID and no search word, but got " + word);
        }
        var parameters = Map.of("connectionId", closedId);
        return commands.run(spec, (client, out) -> {
            var closed = client.callAndWait("CloseConnection", parameters);
            out.println(Terminal.printable(
                    "closed the connection of " + closed.text("user") + " from " + closed.text("remoteAddress")));
        });
    }
}
