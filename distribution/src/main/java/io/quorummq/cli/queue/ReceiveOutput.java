/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.cli.output.JsonPrinter;
import io.quorummq.cli.output.Terminal;
import io.quorummq.cmqclient.ResponseRow;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options of {@code receive} that choose how and where a message is written. */
final class ReceiveOutput {
    private static final String STANDARD_OUTPUT = "-";

    private final PrintStream rawOutput;

    @Option(
            names = "--json",
            description = "Print each message as a JSON object on one line, with its ID, receipt handle, timestamps,"
                    + " headers and properties")
    private boolean isJson;

    @Option(
            names = "--details",
            description = "Print each message in readable form, with its ID, receipt handle, headers and properties")
    private boolean isDetailed;

    @Option(
            names = "--output",
            paramLabel = "FILE",
            description = "Write the body of one message to this file, byte for byte; -: standard output. The exit"
                    + " code is 1 if there is no message")
    private @Nullable String file;

    /** Creates the options. The stream is standard output, for bodies that must not pass through a character set. */
    ReceiveOutput(PrintStream rawOutput) {
        this.rawOutput = rawOutput;
    }

    boolean writesOneMessage() {
        return file != null;
    }

    /** Rejects options that contradict each other, before any message is leased. */
    void validate(CommandLine command, int messagesMax, Terminal terminal) {
        if (isJson && isDetailed) {
            throw new ParameterException(command, "--json cannot be combined with --details");
        }
        if (file != null && messagesMax != 1) {
            throw new ParameterException(command, "--output writes one message; --max=" + messagesMax + ", allowed: 1");
        }
        if (STANDARD_OUTPUT.equals(file) && (isJson || isDetailed)) {
            throw new ParameterException(
                    command, "--output - cannot be combined with --json or --details; name a file");
        }
        if (STANDARD_OUTPUT.equals(file) && terminal.isPresent()) {
            throw new ParameterException(
                    command, "--output - does not write to a terminal; redirect standard output or name a file");
        }
    }

    /** Fails if a body was to be written, so that a script does not process the file of an earlier run again. */
    void noMessage() throws IOException {
        if (file != null) {
            throw new IOException("no message was received, so --output wrote nothing");
        }
    }

    void write(ResponseRow message, CommandLine command, Terminal terminal) throws IOException {
        if (file != null) {
            writeBody(message, file);
        }
        if (isJson) {
            JsonPrinter.print(command.getOut(), members(message));
            return;
        }
        if (isDetailed) {
            MessagePrinter.printReceived(command.getOut(), message);
            return;
        }
        if (file == null) {
            command.getOut().println(terminal.safe(message.text("msgBody")));
        }
        var source = message.text("deadLetterSourceQueue");
        if (!source.isEmpty()) {
            // Print this on stderr, because a script may be reading the bodies from stdout.
            var reason = message.text("deadLetterReason");
            command.getErr()
                    .println(Terminal.printable(
                            "dead letter from queue " + source + (reason.isEmpty() ? "" : ": " + reason)));
        }
    }

    private void writeBody(ResponseRow message, String target) throws IOException {
        var body = message.text("msgBody");
        var bytes = message.text("msgBodyEncoding").equals("base64")
                ? Base64.getDecoder().decode(body)
                : body.getBytes(UTF_8);
        if (!target.equals(STANDARD_OUTPUT)) {
            Files.write(Path.of(target), bytes);
            return;
        }
        rawOutput.writeBytes(bytes);
        if (rawOutput.checkError()) {
            throw new IOException("failed to write to standard output; the message was not deleted");
        }
    }

    /** Returns the members that every message has, in a fixed order, followed by the optional ones. */
    private static Map<String, Object> members(ResponseRow message) {
        var members = new LinkedHashMap<String, Object>();
        for (var name : List.of("msgId", "receiptHandle", "msgBody")) {
            members.put(name, message.text(name));
        }
        for (var name : List.of("enqueueTime", "firstDequeueTime", "nextVisibleTime", "dequeueCount")) {
            members.put(name, message.number(name));
        }
        if (!message.text("deadLetterSourceQueue").isEmpty()) {
            members.put("deadLetterSourceQueue", message.text("deadLetterSourceQueue"));
            members.put("deadLetterReason", message.text("deadLetterReason"));
        }
        message.members().forEach(members::putIfAbsent);
        return members;
    }
}
