/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.reload;

import io.quorummq.core.artemis.tenant.ForeignAddressGuard;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.config.DivertConfiguration;
import org.apache.activemq.artemis.core.postoffice.impl.DivertBinding;
import org.apache.activemq.artemis.core.server.ActiveMQServer;

/**
 * Brings the engine's diverts in line with a configuration. Diverts that no configuration has declared, such as those of
 * topic subscriptions and of management clients, are not touched.
 */
record DeclaredDiverts(ActiveMQServer server, ForeignAddressGuard guard) {
    /** Returns the reasons why some of the diverts could not be deployed on this shard. */
    List<String> faults(List<DivertConfiguration> diverts, DeclaredQueues queues) {
        var faults = new ArrayList<String>();
        for (var divert : diverts) {
            if (!guard.ownsAddressOf(divert)) {
                continue;
            }
            guard.foreignAddressOf(divert)
                    .ifPresent(target -> faults.add("divert " + divert.getName() + " leads from " + divert.getAddress()
                            + " to " + target + ", which is on another shard; keep it within one tenant"));
            if (queues.willExist(SimpleString.of(divert.getName()))) {
                faults.add("divert " + divert.getName() + " has the name of a queue; use another name");
            }
        }
        return faults;
    }

    void update(List<DivertConfiguration> previous, List<DivertConfiguration> next, FailureCollector steps) {
        // New diverts come first, so that no message passes between a divert and its renamed successor.
        for (var divert : next) {
            if (guard.ownsAddressOf(divert)) {
                steps.attempt("deploy divert " + divert.getName(), () -> deploy(divert, previous));
            }
        }
        for (var divert : previous) {
            if (find(next, divert).filter(guard::ownsAddressOf).isEmpty()) {
                steps.attempt("remove divert " + divert.getName(), () -> destroy(divert));
            }
        }
        deleteStoredCopies(next.stream().map(DivertConfiguration::getName).toList(), steps);
    }

    private static Optional<DivertConfiguration> find(List<DivertConfiguration> diverts, DivertConfiguration named) {
        return diverts.stream()
                .filter(divert -> divert.getName().equals(named.getName()))
                .findFirst();
    }

    private void deploy(DivertConfiguration divert, List<DivertConfiguration> previous) throws Exception {
        var inPlace = find(previous, divert).filter(old -> isBound(old) && hasSameBinding(old, divert));
        if (inPlace.isEmpty()) {
            destroy(divert);
            server.deployDivert(divert);
        } else if (!hasSameRoute(inPlace.get(), divert) && guard.admits(divert)) {
            server.updateDivert(divert);
        }
    }

    /** Compares the properties that a deployed divert cannot change. Artemis' own comparison includes a random name. */
    private static boolean hasSameBinding(DivertConfiguration one, DivertConfiguration other) {
        return one.getAddress().equals(other.getAddress())
                && one.isExclusive() == other.isExclusive()
                && Objects.equals(one.getTransformerConfiguration(), other.getTransformerConfiguration());
    }

    private static boolean hasSameRoute(DivertConfiguration one, DivertConfiguration other) {
        return Objects.equals(one.getForwardingAddress(), other.getForwardingAddress())
                && Objects.equals(one.getFilterString(), other.getFilterString())
                && one.getRoutingType() == other.getRoutingType();
    }

    private boolean isBound(DivertConfiguration divert) {
        return server.getPostOffice().getBinding(SimpleString.of(divert.getName())) instanceof DivertBinding;
    }

    private void destroy(DivertConfiguration divert) throws Exception {
        if (isBound(divert)) {
            server.destroyDivert(SimpleString.of(divert.getName()), true);
        }
    }

    /**
     * Deletes the copies that Artemis stores of deployed diverts. A shard that has no leader while a divert is removed
     * would otherwise restore that divert when it starts.
     */
    void deleteStoredCopies(List<String> names, FailureCollector steps) {
        for (var name : names) {
            steps.attempt(
                    "delete the stored copy of divert " + name,
                    () -> server.getStorageManager().deleteDivertConfiguration(name));
        }
    }
}
