/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.definitions;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.core.CmqException;
import io.quorummq.core.credential.CredentialException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** The changes that give a cluster what a file defines. All are decided before the first is made, and none deletes what the file does not name. */
public final class Import {
    private final CmqClient client;
    private final Definitions wanted;
    private final Definitions present;
    private final Definitions after;
    private final Faults faults = new Faults();
    private final List<Change> changes = new ArrayList<>();

    private Import(CmqClient client, Definitions wanted) {
        this.client = client;
        this.wanted = wanted;
        this.present = Export.of(client, List.of(), false);
        this.after = wanted.over(present);
    }

    /**
     * Of all but users.
     *
     * @param mayCostMessages whether attributes may be set for which messages are too old
     */
    public static Import of(CmqClient client, Definitions wanted, boolean mayCostMessages) {
        var plan = new Import(client, wanted);
        plan.each(Section.QUEUES, new QueueImport(plan, client, mayCostMessages)::decide);
        plan.each(Section.TOPICS, new TopicImport(plan)::decide);
        plan.each(Section.SUBSCRIPTIONS, new SubscriptionImport(plan)::decide);
        return plan;
    }

    /**
     * Of the users too.
     *
     * @param hasPermissions whether {@code broker.xml} has {@code <security-settings>}; asked only if it matters
     */
    public void addUsers(Users users, BooleanSupplier hasPermissions, SecureRandom random) {
        each(Section.USERS, new UserImport(this, users, hasPermissions, random)::decide);
    }

    /** In the order in which they can be made; refuses with {@link io.quorummq.core.ConfigurationException} a file with any fault. */
    public List<Change> changes() {
        faults.requireNone();
        return changes.stream().sorted(Comparator.comparing(Change::turn)).toList();
    }

    private void each(Section section, Consumer<Definition> decide) {
        for (var one : wanted.all(section)) {
            try {
                decide.accept(one);
            } catch (IllegalArgumentException | CmqException | CredentialException e) {
                faults.add(one.line(), one + ": " + e.getMessage());
            }
        }
    }

    Optional<Definition> present(Definition named) {
        return present.find(named.section(), named.name());
    }

    Collection<Definition> after(Section section) {
        return after.all(section);
    }

    /** As it will be; refuses what is neither there nor in the file. */
    Definition after(Section section, String name) {
        return after.find(section, name)
                .orElseThrow(() -> new IllegalArgumentException(
                        section.noun() + " " + name + " exists neither in the file nor in the cluster"));
    }

    void add(Turn turn, String text, Runnable make) {
        changes.add(new Change(turn, text, make));
    }

    void call(Turn turn, String text, String action, Map<String, String> parameters) {
        add(turn, text, () -> client.answer(action, parameters));
    }

    /** One change, and what a person is told of it. */
    public record Change(Turn turn, String text, Runnable make) {}

    /** Each needs what those before it make; rights come last, since they may be the caller's own. */
    public enum Turn {
        TOPICS_OF_CMQ,
        TOPICS,
        QUEUES,
        ATTRIBUTES,
        DEAD_LETTER_POLICIES,
        SUBSCRIPTIONS,
        NEW_USERS,
        RIGHTS
    }
}
