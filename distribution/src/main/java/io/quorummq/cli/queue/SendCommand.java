/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.queue;

import io.quorummq.cli.client.CmqCommand;
import io.quorummq.cli.client.CmqCommandSupport;
import io.quorummq.cli.client.MessageOptions;
import io.quorummq.cli.option.StdinBodyReader;
import io.quorummq.cli.option.Units;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code send} command, which sends one message to a queue of a running node and prints its ID. */
@Command(
        name = "send",
        mixinStandardHelpOptions = true,
        description = "Send a message to a queue of a running node and print its ID.")
public final class SendCommand extends CmqCommand implements Callable<Integer> {
    private final StdinBodyReader piped;

    @Parameters(index = "0", paramLabel = "QUEUE", description = "Queue name")
    private String queue = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "BODY",
            defaultValue = StdinBodyReader.NAME,
            description = "Message body; - or omitted: read it from standard input, without its trailing newline")
    private String body = StdinBodyReader.NAME;

    @Option(
            names = "--delay",
            paramLabel = "SECONDS",
            converter = Units.SecondsConverter.class,
            description = "Seconds until the message can be received (default: the queue's defaultDelaySeconds, or 0)")
    private @Nullable Long delaySeconds;

    @Option(names = "--exact", description = "Send standard input unchanged, including its trailing newline")
    private boolean exact;

    @Mixin
    private MessageOptions message = new MessageOptions();

    /** Creates the command, which reads the body from the input if none is given as an argument. */
    public SendCommand(CmqCommandSupport commands, InputStream input) {
        super(commands);
        this.piped = new StdinBodyReader(input);
    }

    @Override
    public Integer call() throws IOException {
        var fields = new HashMap<>(message.parameters(spec.commandLine()));
        if (delaySeconds != null) {
            fields.put("delaySeconds", delaySeconds.toString());
        }
        var content = readBody();
        return commands.run(spec, (client, out) -> {
            out.println(new NamedQueueClient(client, queue).send(content, fields));
        });
    }

    private String readBody() throws IOException {
        var binary = message.binaryBody(spec.commandLine(), List.of(body), piped.input());
        if (binary.isPresent()) {
            return binary.get();
        }
        return StdinBodyReader.NAME.equals(body) ? piped.read(spec, exact) : body;
    }
}
