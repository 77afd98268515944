/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.limit;

import io.quorummq.core.artemis.message.selector.SelectorDepthLimit;
import io.quorummq.core.artemis.message.selector.SelectorRewriter;
import io.quorummq.core.artemis.message.selector.XPathCost;
import io.quorummq.core.limit.ResourceLimit;
import io.quorummq.core.limit.ResourceLimits;
import java.util.Objects;
import java.util.regex.Pattern;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.Binding;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;

/**
 * Limits the names and selectors that messaging clients choose. A name is repeated in memory, metrics and logs, and
 * each of its words is a node in the tree of addresses. The names of existing addresses and queues are never rejected.
 */
public final class TextLimits {
    /** Matches what Qpid JMS appends to the name of a shared subscription to make it the name of a link. */
    private static final Pattern LINK_SUFFIX = Pattern.compile("\\|[a-z0-9-]{1,32}$");

    private final ActiveMQServer server;
    private final ResourceLimits limits;
    private final RejectionRecorder rejections;

    TextLimits(ActiveMQServer server, ResourceLimits limits, RejectionRecorder rejections) {
        this.server = server;
        this.limits = limits;
        this.rejections = rejections;
    }

    /** Checks the name of an address or a queue, or both parts of {@code ADDRESS::QUEUE}. */
    public void checkName(@Nullable SimpleString name, RemotingConnection client) throws LimitExceededException {
        // This runs for every message. The other limits cannot be exceeded with fewer characters than they allow.
        if (name == null || (name.length() <= shortestLimit() && wildcardsIn(name) == 0)) {
            return;
        }
        checkPart(CompositeAddress.extractAddressName(name), client);
        if (CompositeAddress.isFullyQualified(name)) {
            checkPart(CompositeAddress.extractQueueName(name), client);
        }
    }

    /** Works like {@link #checkName}, for a request that cannot fail. */
    public boolean allowsName(SimpleString name, RemotingConnection client) {
        try {
            checkName(name, client);
            return true;
        } catch (LimitExceededException counted) {
            return false;
        }
    }

    private long shortestLimit() {
        return Math.min(limits.max(ResourceLimit.NAME_LENGTH), limits.max(ResourceLimit.NAME_WORDS) - 1);
    }

    private void checkPart(SimpleString name, RemotingConnection client) throws LimitExceededException {
        if (server.getAddressInfo(name) == null && server.locateQueue(name) == null) {
            var delimiter = server.getConfiguration().getWildcardConfiguration().getDelimiter();
            require(ResourceLimit.NAME_LENGTH, name.length(), "name", client.getRemoteAddress());
            require(ResourceLimit.NAME_WORDS, count(delimiter, name) + 1, "name", client.getRemoteAddress());
            require(ResourceLimit.NAME_WILDCARDS, wildcardsIn(name), "name", client.getRemoteAddress());
        }
    }

    /** Counts the words that consist of the wildcard for any number of words. */
    private int wildcardsIn(SimpleString name) {
        var syntax = server.getConfiguration().getWildcardConfiguration();
        var last = name.length() - 1;
        var wildcards = 0;
        for (var i = 0; i <= last; i++) {
            if (name.charAt(i) == syntax.getAnyWords()
                    && (i == 0 || name.charAt(i - 1) == syntax.getDelimiter())
                    && (i == last || name.charAt(i + 1) == syntax.getDelimiter())) {
                wildcards++;
            }
        }
        return wildcards;
    }

    private static long count(char wanted, SimpleString name) {
        return name.chars().filter(character -> character == wanted).count();
    }

    /** Checks a name that is not matched against patterns, such as a client id, unless a subscription already has it. */
    public void checkLabel(String kind, @Nullable CharSequence label, RemotingConnection client)
            throws LimitExceededException {
        if (label != null && label.length() > limits.max(ResourceLimit.NAME_LENGTH) && !isInNameOfQueue(label)) {
            require(ResourceLimit.NAME_LENGTH, label.length(), kind, client.getRemoteAddress());
        }
    }

    /** Each protocol joins the client id and the subscription name in its own way, and may escape them. */
    private boolean isInNameOfQueue(CharSequence label) {
        var part = LINK_SUFFIX.matcher(label).replaceFirst("").replace("\\", "");
        return server.getPostOffice()
                .getAllBindings()
                .map(Binding::getUniqueName)
                // Clients cannot create such names any more, so they cannot make this search expensive.
                .filter(name -> name.length() > limits.max(ResourceLimit.NAME_LENGTH) && name.length() >= part.length())
                .anyMatch(name -> name.toString().replace("\\", "").contains(part));
    }

    /** Checks the filter of a queue, unless it exists with this filter. Clients declare a subscription to resume it. */
    public void checkFilter(SimpleString queue, @Nullable SimpleString filter, RemotingConnection client)
            throws LimitExceededException {
        if (filter != null) {
            checkFilter(queue, filter, client.getRemoteAddress());
        }
    }

    /** Checks a filter, unless the queue or divert with the given name already has it. */
    public void checkFilter(@Nullable SimpleString owner, SimpleString filter, String client)
            throws LimitExceededException {
        var postOffice = server.getPostOffice();
        var existing = owner == null || postOffice == null ? null : postOffice.getBinding(owner);
        var stored = existing == null ? null : existing.getFilter();
        if (stored == null || !Objects.equals(filter, SelectorRewriter.asSent(stored.getFilterString()))) {
            checkSelector(filter, client);
        }
    }

    /** Checks the selector of a consumer. */
    public void checkSelector(@Nullable CharSequence selector, RemotingConnection client)
            throws LimitExceededException {
        if (selector != null) {
            checkSelector(selector, client.getRemoteAddress());
        }
    }

    /** Checks a selector, and names its origin in the log if it is rejected. */
    public void checkSelector(CharSequence selector, String client) throws LimitExceededException {
        require(ResourceLimit.SELECTOR_LENGTH, selector.length(), "selector", client);
        // The depth limit, which is checked later, also bounds the work of this scan.
        if (!SelectorDepthLimit.isTooDeep(selector.toString())) {
            require(ResourceLimit.XPATH_COST, XPathCost.of(selector), "selector", client);
        }
    }

    private void require(ResourceLimit limit, long actual, String kind, String client) throws LimitExceededException {
        if (actual > limits.max(limit)) {
            throw rejections.reject(limit, client).withConsequence("The " + kind + " has " + actual);
        }
    }
}
