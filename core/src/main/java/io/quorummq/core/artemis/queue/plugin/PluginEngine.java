/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.plugin;

import io.quorummq.core.CmqError;
import io.quorummq.core.ErrorKind;
import io.quorummq.core.artemis.extension.SendStep;
import io.quorummq.core.artemis.message.MessageEncoding;
import io.quorummq.core.artemis.message.convert.MqttFields;
import io.quorummq.core.artemis.queue.send.SendRejectedException;
import io.quorummq.core.artemis.storage.message.ConversionSizeLimit;
import io.quorummq.core.artemis.storage.message.MessageBody;
import io.quorummq.core.artemis.storage.message.MessageMetadataReader;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.message.MessageMetadata;
import io.quorummq.core.message.MessagePolicyCheck;
import io.quorummq.core.message.NewMessage;
import io.quorummq.core.message.PropertyValue;
import io.quorummq.core.plugin.CheckedMessage;
import io.quorummq.core.plugin.LoadedPlugin;
import io.quorummq.core.plugin.PolicyUnavailableException;
import io.quorummq.core.plugin.ShardPlugins;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.plugin.MessageRejectedException;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerBasePlugin;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.utils.CompositeAddress;

/** Runs the plugins of QuorumMQ's own API. Artemis does not know them, so they do not keep it from deferring queues. */
public final class PluginEngine implements SendStep.Provider, MessagePolicyCheck {
    private final ActiveMQServer server;
    private final Function<String, TenantName> owners;
    private final InstantSource clock;
    private final long bodyBytesMax;
    private ShardPlugins plugins;

    /**
     * Creates the part without plugins.
     *
     * @param owners returns the tenant that owns an address
     */
    public PluginEngine(
            ActiveMQServer server, Function<String, TenantName> owners, MemoryBudget budget, InstantSource clock) {
        this.server = server;
        this.owners = owners;
        this.clock = clock;
        this.bodyBytesMax = new ConversionSizeLimit(budget).cmqBytesMax();
        this.plugins = new ShardPlugins(List.of(), 0, clock, System::nanoTime);
    }

    /** Opens the plugins while the engine loads. Must be called just before the engine starts. */
    public void open(List<LoadedPlugin> loaded, int shard) {
        plugins = new ShardPlugins(loaded, shard, clock, System::nanoTime);
    }

    /** These hooks must run before a delayed message is rerouted to a bucket. */
    @Override
    public List<ActiveMQServerBasePlugin> plugins() {
        return plugins.hasListeners() ? List.of(eventSource()) : List.of();
    }

    @Override
    public SendStep sendStep() {
        return plugins.hasListeners() ? eventSource() : new SendStep() {};
    }

    private EventSource eventSource() {
        return new EventSource(server, owners, clock, plugins::publish);
    }

    @Override
    public void postponed(Transaction tx, Queue queue, MessageReference ref) {
        EventSource.markPostponed(tx);
    }

    public boolean hasPolicies() {
        return plugins.hasPolicies();
    }

    @Override
    public NewMessage apply(String account, String address, NewMessage message) {
        if (!hasPolicies()) {
            return message;
        }
        var checked = new CheckedMessage(new ApiSource(message), account, address, owners);
        checkForApi(checked);
        if (checked.added().isEmpty()) {
            return message;
        }
        var metadata = message.metadata().toBuilder();
        checked.added().forEach((name, value) -> {
            switch (name) {
                case MessageMetadata.TRACEPARENT -> metadata.traceparent(value.toString());
                case MessageMetadata.TRACESTATE -> metadata.tracestate(value.toString());
                default -> metadata.property(name, PropertyValue.of(value));
            }
        });
        return new NewMessage(message.body(), message.isBase64(), message.delay(), metadata.build());
    }

    /** Has the policies check the message of a client, and adds the properties that they set. */
    public void apply(String account, SimpleString address, Message message) throws ActiveMQException {
        var checked = checked(account, address, message);
        try {
            plugins.check(checked);
        } catch (MessageRejectedException e) {
            throw new PolicyRejectionException(String.valueOf(e.getMessage()));
        } catch (PolicyUnavailableException e) {
            throw new SendRejectedException(String.valueOf(e.getMessage()));
        }
        addProperties(checked, message);
    }

    /** Does the same for a message that an operator edits or imports, with the errors of the HTTP APIs. */
    public void applyForOperator(String account, SimpleString address, Message message) {
        if (hasPolicies()) {
            var checked = checked(account, address, message);
            checkForApi(checked);
            addProperties(checked, message);
        }
    }

    private CheckedMessage checked(String account, SimpleString address, Message message) {
        var destination = CompositeAddress.extractAddressName(address).toString();
        return new CheckedMessage(new ClientSource(message, bodyBytesMax), account, destination, owners);
    }

    private void checkForApi(CheckedMessage checked) {
        try {
            plugins.check(checked);
        } catch (MessageRejectedException e) {
            throw CmqError.PARAMETERS_ERROR
                    .explained(String.valueOf(e.getMessage()))
                    .withKind(ErrorKind.REJECTED_BY_PLUGIN);
        } catch (PolicyUnavailableException e) {
            throw CmqError.SEND_FAILED
                    .explained(e.getMessage() + ", nothing was done")
                    .withKind(ErrorKind.UNAVAILABLE);
        }
    }

    private static void addProperties(CheckedMessage checked, Message message) {
        if (!checked.added().isEmpty()) {
            checked.added().forEach(message::putObjectProperty);
            if (MqttFields.isFromMqtt(message)) {
                MqttFields.setUserProperties(message, checked.added(), Set.of());
            }
            MessageEncoding.update(message);
        }
    }

    /** Closes the plugins after the engine has stopped, so that listeners get the events of its last writes. */
    public void closePlugins() {
        plugins.close();
    }

    private record ApiSource(NewMessage message) implements CheckedMessage.Source {
        @Override
        public MessageMetadata metadata() {
            return message.metadata();
        }

        @Override
        public byte[] body() {
            return CheckedMessage.bytesOf(message.body(), message.isBase64());
        }
    }

    private record ClientSource(Message message, long bytesMax) implements CheckedMessage.Source {
        @Override
        public MessageMetadata metadata() {
            return MessageMetadataReader.readFields(message);
        }

        @Override
        public byte[] body() throws MessageRejectedException {
            var bytes = Math.max(ConversionSizeLimit.of(message), message.getEncodeSize());
            if (bytes > bytesMax) {
                throw new MessageRejectedException(
                        "the message has " + bytes + " bytes; allowed for a policy that reads the body: " + bytesMax);
            }
            var body = MessageBody.of(message);
            return CheckedMessage.bytesOf(body.text(), body.isBase64());
        }
    }
}
