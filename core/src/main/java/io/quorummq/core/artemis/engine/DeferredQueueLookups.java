/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.artemis.extension.AddressLookups;
import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.extension.DeferredQueues;
import io.quorummq.core.artemis.message.selector.ManagementFilters;
import java.util.List;
import java.util.function.Predicate;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.api.core.management.AddressControl;
import org.apache.activemq.artemis.api.core.management.QueueControl;
import org.apache.activemq.artemis.core.config.WildcardConfiguration;
import org.apache.activemq.artemis.core.postoffice.Binding;
import org.apache.activemq.artemis.core.postoffice.PostOffice;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;
import org.apache.activemq.artemis.core.server.management.ManagementService;
import org.apache.activemq.artemis.core.server.management.impl.ControlRegistries;
import org.jspecify.annotations.Nullable;

/** Makes Artemis' indexes of addresses, queues and management controls load {@link DeferredQueues} when they are read. */
final class DeferredQueueLookups {
    private DeferredQueueLookups() {}

    /** Intercepts the lookups of the post office. */
    static void install(PostOffice postOffice, WildcardConfiguration wildcards, DeferredQueues deferred) {
        deferred.beforeInterception(postOffice);
        AddressLookups.intercept(postOffice, (method, subject) -> {
            if (deferred.size() > 0 && !method.equals("clear")) {
                loadSubject(subject, method, wildcards, deferred);
            }
            return null;
        });
    }

    /** Loads the queue that the first argument of a method names. A method without such an argument concerns all. */
    private static void loadSubject(
            @Nullable Object subject, String method, WildcardConfiguration wildcards, DeferredQueues deferred) {
        switch (subject) {
            case SimpleString name
            when !(method.equals("getMatchingBindings") && wildcards.isWild(name)) -> deferred.load(name);
            case Long id -> deferred.load(id);
            case AddressInfo address -> deferred.load(address.getName());
            case Binding binding -> {
                deferred.load(binding.getAddress());
                deferred.load(binding.getUniqueName());
            }
            case null, default -> deferred.loadForListing();
        }
    }

    /**
     * Intercepts the lookups of management requests, and applies {@link ManagementFilters} to their controls.
     * Must be called before the first control is registered.
     */
    static void install(ManagementService management, DeferredQueues deferred, ManagementFilters.Limit limit) {
        ArtemisFields.MANAGEMENT_REGISTRIES.set(management, new Controls(deferred, limit));
    }

    private static final class Controls extends ControlRegistries {
        private final DeferredQueues deferred;
        private final ManagementFilters.Limit limit;

        Controls(DeferredQueues deferred, ManagementFilters.Limit limit) {
            this.deferred = deferred;
            this.limit = limit;
        }

        /** Returns the control with a name such as {@code queue.orders}. */
        @Override
        public @Nullable Object getByName(String name) {
            load(name.substring(name.indexOf('.') + 1));
            return ManagementFilters.guard(super.getByName(name), limit);
        }

        @Override
        public @Nullable QueueControl getQueueControl(String name) {
            load(name);
            return super.getQueueControl(name);
        }

        @Override
        public @Nullable AddressControl getAddressControl(String name) {
            load(name);
            return super.getAddressControl(name);
        }

        /** Artemis lists the controls to unregister them, after it has stopped the storage. */
        private void loadForListing() {
            if (!deferred.isStopped()) {
                deferred.loadForListing();
            }
        }

        private void load(String name) {
            deferred.load(SimpleString.of(name));
        }

        @Override
        public int getQueueControlCount() {
            loadForListing();
            return super.getQueueControlCount();
        }

        @Override
        public List<String> getQueueControlNames() {
            loadForListing();
            return super.getQueueControlNames();
        }

        @Override
        public List<QueueControl> getQueueControls(@Nullable Predicate<QueueControl> filter) {
            loadForListing();
            return super.getQueueControls(filter);
        }

        @Override
        public int getAddressControlCount() {
            loadForListing();
            return super.getAddressControlCount();
        }

        @Override
        public List<String> getAddressControlNames() {
            loadForListing();
            return super.getAddressControlNames();
        }

        @Override
        public List<AddressControl> getAddressControls(@Nullable Predicate<AddressControl> filter) {
            loadForListing();
            return super.getAddressControls(filter);
        }
    }
}
