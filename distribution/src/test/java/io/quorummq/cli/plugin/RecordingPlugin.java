/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.plugin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.config.InstanceDirectory;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.plugin.BrokerEvent;
import io.quorummq.plugin.BrokerEventListener;
import io.quorummq.plugin.IncomingMessage;
import io.quorummq.plugin.MessagePolicy;
import io.quorummq.plugin.MessageRejectedException;
import io.quorummq.plugin.PluginContext;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;

/** Records what it sees under the name in its setting {@code log}, and behaves as the first word of a body says. */
public final class RecordingPlugin implements MessagePolicy, BrokerEventListener {
    private static final Map<String, Log> LOGS = new ConcurrentHashMap<>();

    private Log log;
    private PluginContext context;
    private LongConsumer accepted;

    /** A call of the policy. */
    record Seen(
            String word,
            int bodyBytes,
            String tenant,
            String user,
            String destination,
            Map<String, Object> properties) {}

    /** What all instances with one name have seen, and the switches that make them misbehave. */
    static final class Log {
        final List<Seen> messages = new CopyOnWriteArrayList<>();
        final Queue<BrokerEvent> events = new ConcurrentLinkedQueue<>();
        final AtomicInteger open = new AtomicInteger();
        final CountDownLatch release = new CountDownLatch(1);
        volatile boolean blocksOnEvents;
        volatile boolean failsToOpen;

        List<Seen> seen(String word) {
            return messages.stream()
                    .filter(message -> message.word().equals(word))
                    .toList();
        }
    }

    static Log log(String name) {
        return LOGS.computeIfAbsent(name, any -> new Log());
    }

    /** Adds the plugin to an instance, after its other plugins. */
    static Log addTo(InstanceDirectory home, String name) throws IOException {
        new BrokerXmlEditor(home.directory())
                .replace(
                        "</broker-plugins>",
                        "<broker-plugin class-name='" + RecordingPlugin.class.getName()
                                + "'><property key='log' value='" + name + "'/></broker-plugin>$0");
        return log(name);
    }

    @Override
    public void configure(PluginContext given) {
        context = given;
        log = log(given.settings().get("log"));
        accepted = given.counter("accepted").andThen(given.ruleCounter("log"));
    }

    @Override
    public void open() throws IOException {
        log.open.incrementAndGet();
        if (log.failsToOpen) {
            throw new IOException("cannot open");
        }
    }

    @Override
    public void close() {
        log.open.decrementAndGet();
    }

    @Override
    public void check(IncomingMessage message) throws Exception {
        var body = message.body();
        var word = new String(body, UTF_8).split(" ", 2)[0];
        log.messages.add(new Seen(
                word, body.length, message.tenant(), message.user(), message.destination(), message.properties()));
        if (word.startsWith("bad")) {
            throw new MessageRejectedException("this is " + word);
        } else if (word.equals("crash")) {
            throw new IllegalStateException("a secret detail");
        } else if (word.equals("block")) {
            log.release.await();
        }
        message.setProperty(
                "checked",
                message.properties().getOrDefault("checked", "")
                        + context.settings().get("log") + ";");
        accepted.accept(1);
    }

    @Override
    public void onEvent(BrokerEvent event) throws InterruptedException {
        if (log.blocksOnEvents) {
            log.release.await();
            throw new IllegalStateException("the listener is broken");
        }
        log.events.add(event);
    }
}
