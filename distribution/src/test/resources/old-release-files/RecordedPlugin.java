/* SPDX-License-Identifier: Apache-2.0 */
package com.example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.quorummq.plugin.BrokerEvent;
import io.quorummq.plugin.BrokerEventListener;
import io.quorummq.plugin.IncomingMessage;
import io.quorummq.plugin.MessagePolicy;
import io.quorummq.plugin.MessageRejectedException;
import io.quorummq.plugin.PluginContext;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.util.function.LongConsumer;

/**
 * A policy and listener for one destination that uses every method of the plugin API. make.sh compiles it against the
 * release and deploys it in the recorded instances.
 */
public final class RecordedPlugin implements MessagePolicy, BrokerEventListener {
    private PluginContext context;
    private String destination;
    private LongConsumer stamped;
    private Writer events;

    @Override
    public void configure(PluginContext context) {
        this.context = context;
        destination = context.settings().get("destination");
        stamped = context.counter("stamped");
    }

    @Override
    public void open() throws IOException {
        var directory = Files.createDirectories(context.home().resolve("log"));
        events = Files.newBufferedWriter(directory.resolve("events-" + context.shard() + ".txt"), CREATE, APPEND);
        context.logger().log(System.Logger.Level.DEBUG, "Opened at {0}", context.clock().instant());
    }

    @Override
    public void check(IncomingMessage message) throws MessageRejectedException {
        if (!message.destination().equals(destination)) {
            return;
        }
        if (!message.properties().containsKey("region")) {
            throw new MessageRejectedException("the property region is missing");
        }
        message.setProperty("stamp", message.tenant() + " " + message.user() + " " + new String(message.body(), UTF_8));
        stamped.accept(1);
    }

    @Override
    public void onEvent(BrokerEvent event) throws IOException {
        if (event.destination().equals(destination) && event.type() == BrokerEvent.Type.MESSAGE_STORED) {
            events.write("%s %s %s %s %s\n"
                    .formatted(event.time(), event.messageId(), event.tenant(), event.queue(), event.producerMessageId()));
            events.flush();
        }
    }

    @Override
    public void close() throws IOException {
        if (events != null) {
            events.close();
        }
    }
}
