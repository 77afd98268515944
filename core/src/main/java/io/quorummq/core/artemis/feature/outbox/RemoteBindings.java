/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.outbox;

import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.Binding;
import org.apache.activemq.artemis.core.postoffice.Bindings;
import org.apache.activemq.artemis.core.postoffice.QueueBinding;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.server.cluster.impl.MessageLoadBalancingType;
import org.jspecify.annotations.Nullable;

/**
 * The bindings that the post office reports for an address of another shard. They exist only for one lookup, and make
 * every kind of routing work with such an address, including Artemis' own expiry and diverts.
 */
record RemoteBindings(SimpleString address, Binding placeholder, RemoteRouting routing) implements Bindings {
    @Override
    public void route(Message message, RoutingContext context) throws Exception {
        routing.route(message, context);
    }

    @Override
    public SimpleString getName() {
        return address;
    }

    /** Returns a placeholder, because Artemis discards an expired message if its expiry address has no binding. */
    @Override
    public Collection<Binding> getBindings() {
        return List.of(placeholder);
    }

    @Override
    public @Nullable Binding getBinding(String name) {
        return null;
    }

    @Override
    public void forEach(BiConsumer<String, Binding> visitor) {
        visitor.accept(address.toString(), placeholder);
    }

    @Override
    public int size() {
        return 1;
    }

    @Override
    public boolean hasLocalBinding() {
        return true;
    }

    @Override
    public void addBinding(Binding binding) {
        throw new IllegalStateException("cannot bind to address " + address + ", which is on another shard");
    }

    @Override
    public @Nullable Binding removeBindingByUniqueName(SimpleString name) {
        return null;
    }

    @Override
    public void updated(QueueBinding binding) {}

    @Override
    public MessageLoadBalancingType getMessageLoadBalancingType() {
        return MessageLoadBalancingType.OFF;
    }

    @Override
    public void setMessageLoadBalancingType(MessageLoadBalancingType type) {}

    @Override
    public boolean allowRedistribute() {
        return false;
    }

    @Override
    public @Nullable Message redistribute(Message message, Queue from, RoutingContext context) {
        return null;
    }

    @Override
    public void unproposed(SimpleString group) {}
}
